import { theStatus } from "../../api/status";
import { when } from "../../format/time";
import { Answered } from "../../parts/Answered";
import { EXAMPLE } from "./example";
import { w } from "./words";

export function NodeList() {
  return (
    <div class="panel live">
      <h2 class="h2">{w.nodes}</h2>
      <Answered of={theStatus()} example={EXAMPLE}>
        {({ nodes }) => (
          <div class="scroll">
            <table class="tbl">
              <thead>
                <tr>
                  <th>{w.node}</th>
                  <th>{w.address}</th>
                  <th class="wide">{w.release}</th>
                  <th>{w.certificate}</th>
                </tr>
              </thead>
              <tbody>
                {nodes.map(({ id, name, address, report }) => (
                  <tr key={id}>
                    <td class="med nowrap">{name}</td>
                    <td class="mono">{address}</td>
                    <td class="wide">{report?.version || "–"}</td>
                    <td class="moment">{report?.certificateEndsAt ? when(report.certificateEndsAt) : "–"}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        )}
      </Answered>
      <p class="small dim renewed">{w.renewed}</p>
    </div>
  );
}
