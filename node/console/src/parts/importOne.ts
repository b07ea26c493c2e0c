// Adds or changes one line or meter, or adds several: an import after a dry run.
import { useRef } from "preact/hooks";
import type { ImportReply } from "../api/generated/admin_pb";
import { capital } from "../codes/problems";
import { rowText } from "../codes/rows";
import { words } from "../language/words";

const w = words({
  taken: (name: string) => [
    `The name ${name} is taken. Choose another one.`,
    `名称 ${name} 已被使用，请换一个名称。`,
    `Der Name ${name} ist vergeben. Wählen Sie einen anderen.`,
  ],
  gone: (name: string) => [`${name} has been removed in the meantime.`, `${name} 已被删除。`, `${name} wurde inzwischen entfernt.`],
  anyway: (warnings: string) => [
    `${warnings}. Press the button again to save it all the same.`,
    `${warnings}。如仍要保存，请再按一次按钮。`,
    `${warnings}. Drücken Sie die Schaltfläche erneut, um trotzdem zu speichern.`,
  ],
});

interface Row {
  name: string;
  isNew: boolean;
  send: (options: { dryRun?: boolean; plan?: string }) => Promise<ImportReply>;
}

/** Throws what the cluster has against the rows. */
export function sound(reply: ImportReply): ImportReply {
  if (reply.errors.length > 0) throw new Error(reply.errors.map((error) => capital(rowText(error))).join(" · "));
  return reply;
}

/** The function that it gives checks a row, and gives what applies it. A warning stops the first attempt only. */
export function useImportOne(): (row: Row) => Promise<() => Promise<unknown>> {
  const warned = useRef("");
  return async ({ name, isNew, send }) => {
    const { created, changes, warnings, plan } = sound(await send({ dryRun: true }));
    // An import would silently overwrite the one, and bring back the other.
    const overwritten = changes.find((change) => isNew && !change.created);
    if (overwritten) throw new Error(w.taken(overwritten.name));
    if (isNew !== created > 0) throw new Error(isNew ? w.taken(name) : w.gone(name));
    const warning = warnings.map((warning) => capital(rowText(warning))).join(" · ");
    if (warning && warning !== warned.current) {
      warned.current = warning;
      throw new Error(w.anyway(warning));
    }
    return () => send({ plan }).then(sound);
  };
}
