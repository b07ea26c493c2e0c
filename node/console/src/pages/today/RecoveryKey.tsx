// Shows the recovery key, and confirms by a copy of it that it is kept elsewhere.
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api, because } from "../../api/client";
import { words } from "../../language/words";
import { Ask } from "../../parts/Ask";
import { Copied } from "../../parts/Copied";
import { saveFile } from "../../parts/csvFile";

const w = words({
  title: ["Keep the recovery key elsewhere", "将恢复密钥保存到别处", "Wiederherstellungsschlüssel sicher aufbewahren"],
  text: [
    "On another machine, only this key opens the backups. Keep it away from the nodes and the backups, such as in a password manager or on paper.",
    "在其他机器上只有此密钥才能打开备份。请将它与节点和备份分开保存，例如存入密码管理器或抄在纸上。",
    "Auf einem anderen Rechner öffnet nur dieser Schlüssel die Sicherungen. Bewahren Sie ihn getrennt von Knoten und Sicherungen auf, etwa in einem Passwortmanager oder auf Papier.",
  ],
  download: ["Download as a file", "下载为文件", "Als Datei herunterladen"],
  copy: ["The key, as your copy has it", "按您的副本输入密钥", "Der Schlüssel, wie er in Ihrer Kopie steht"],
  leave: ["Later", "以后再说", "Später"],
  act: ["A copy is elsewhere", "副本已存于别处", "Kopie ist aufbewahrt"],
});

export function RecoveryKey({ onClose }: { onClose: () => void }) {
  const { value, failure } = useAnswer((options) => api.backups.revealRecoveryKey({}, options), []);
  const [copy, setCopy] = useState("");
  const confirm = (reason: string) => api.backups.confirmRecoveryKey({ recoveryKey: copy }, because(reason));
  return (
    <Ask title={w.title} sub={w.text} leave={w.leave} act={w.act} onAct={confirm} onClose={onClose}>
      {failure && (
        <p class="note miss" role="alert">
          {failure.text}
        </p>
      )}
      {value && (
        <div class="recovery-key ask">
          <Copied text={value.recoveryKey} />
          <button type="button" class="btn" onClick={() => saveFile("hearth-recovery-key.txt", [`${value.recoveryKey}\n`], "text/plain")}>
            {w.download}
          </button>
        </div>
      )}
      <label class="field ask">
        <span>{w.copy}</span>
        <input class="in" name="copy" required autocomplete="off" spellcheck={false} value={copy} onInput={(event) => setCopy(event.currentTarget.value)} />
      </label>
    </Ask>
  );
}
