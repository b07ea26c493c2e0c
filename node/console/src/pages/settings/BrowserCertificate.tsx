// The certificate that ends the browser's warning.
import { useState } from "preact/hooks";
import { api } from "../../api/client";
import { Access } from "../../api/generated/admin_pb";
import { noted } from "../../api/session";
import { Act } from "../../parts/Act";
import { saveFile } from "../../parts/csvFile";
import { w } from "./words";

export function BrowserCertificate() {
  const [names, setNames] = useState<string[]>();
  const [fault, setFault] = useState("");
  const download = async () => {
    try {
      const reply = await api.access.getBrowserCertificate({});
      saveFile("hearth.crt", [reply.certificate], "application/x-pem-file");
      setNames(reply.names);
      setFault("");
    } catch (error) {
      setFault(noted(error).text);
    }
  };
  return (
    <div class="panel browser-certificate">
      <div class="between">
        <h2 class="h2">{w.browserCertificate}</h2>
        <Act call={Access.method.getBrowserCertificate} onClick={() => void download()}>
          {w.download}
        </Act>
      </div>
      <p class="small dim">{w.browserCertificateText}</p>
      {names && (
        <p class="small" role="status">
          {w.limitedTo(names.join(", "))}
        </p>
      )}
      {fault && (
        <p class="note miss" role="alert">
          {fault}
        </p>
      )}
    </div>
  );
}
