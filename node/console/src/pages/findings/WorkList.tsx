// The selected findings as a file, in the language of the page. The cluster writes it.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import { Heat, type ListFindingsRequest } from "../../api/generated/heat_pb";
import { language } from "../../language/words";
import { Act } from "../../parts/Act";
import { Dialog } from "../../parts/Dialog";
import { useDownload } from "../../parts/useDownload";
import { w } from "./words";

interface Props {
  filter: Pick<ListFindingsRequest, "selector" | "meter" | "kind" | "state" | "sort">;
  count: number;
}

export function WorkList(props: Props) {
  const [isOpen, setOpen] = useState(false);
  if (props.count === 0) return null;
  return (
    <>
      <Act call={Heat.method.exportFindings} onClick={() => setOpen(true)}>
        {w.download}
      </Act>
      {isOpen && <Formats {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function Formats({ filter, count, onClose }: Props & { onClose: () => void }) {
  const { download, line } = useDownload();
  const save = (format: "xlsx" | "csv") =>
    download("work-list", format, (options) =>
      api.heat.exportFindings({ findings: filter, format, language: language.value, byteOrderMark: format === "csv" }, options),
    );
  return (
    <Dialog label={w.workList} onClose={onClose}>
      <div class="dlg">
        <h2 class="h2">{w.workList}</h2>
        <p class="sub">{w.workListText(count)}</p>
        <div class="row ask">
          <button type="button" class="btn main" data-first onClick={() => save("xlsx")}>
            XLSX
          </button>
          <button type="button" class="btn" onClick={() => save("csv")}>
            CSV
          </button>
        </div>
        <div class="row end">
          {line}
          <button type="button" class="btn" onClick={onClose}>
            {w.close}
          </button>
        </div>
      </div>
    </Dialog>
  );
}
