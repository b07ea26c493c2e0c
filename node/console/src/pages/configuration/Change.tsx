// Shows what a change of the settings would do and delete, and makes it.
import type { MessageInitShape } from "@bufbuild/protobuf";
import { api } from "../../api/client";
import type { ChangeSettingsReply, ChangeSettingsRequestSchema, SettingChange, SettingDeletion } from "../../api/generated/settings_pb";
import { ifMatch } from "../../api/ifMatch";
import { number } from "../../format/number";
import { dayAt } from "../../format/time";
import { Ask } from "../../parts/Ask";
import { w } from "./words";

export type Request = MessageInitShape<typeof ChangeSettingsRequestSchema>;

/** A change with its dry run. */
export interface Preview {
  request: Request;
  reply: ChangeSettingsReply;
}

/** `etag` is of the settings that the page shows. After a refusal they are loaded again, since a colleague may have changed them. */
export async function preview(request: Request, etag: string, reload: () => void): Promise<Preview> {
  try {
    return { request, reply: await api.settings.change({ ...request, dryRun: true }, ifMatch(etag)) };
  } catch (refusal) {
    reload();
    throw refusal;
  }
}

interface Props {
  preview: Preview;
  onChanged: () => void;
  onClose: () => void;
}

export function Change({ preview: { request, reply }, onChanged, onClose }: Props) {
  const { changes, deletions, settled, etag } = reply;
  const isDeleting = deletions.length > 0;
  const act = (reason: string) => api.settings.change({ ...request, confirmsDeletion: isDeleting }, ifMatch(etag, reason)).then(onChanged);
  const kept = settled.filter((key) => !changes.some((change) => change.key === key));
  return (
    <Ask
      title={w.changeTitle}
      sub={w.changeText}
      facts={[...changes.map((change) => [change.key, changeText(change)] as const), ...kept.map((key) => [key, w.stays] as const)]}
      leave={w.cancel}
      act={isDeleting ? w.applyAndDelete : w.apply}
      isRisky={isDeleting}
      onAct={act}
      onClose={onClose}
    >
      {deletions.map((deletion) => (
        <p class="note miss ask" key={deletion.key}>
          {deletionText(deletion)}
        </p>
      ))}
    </Ask>
  );
}

function changeText({ before, after, isForgotten }: SettingChange): string {
  if (isForgotten) return w.forgotten;
  return before === after ? w.replaced : `${before || w.notSet} → ${after || w.notSet}`;
}

function deletionText({ key, before, count, isMore }: SettingDeletion): string {
  const amount = count === undefined ? w.unknown : `${isMore ? "> " : ""}${number(count)}`;
  return before ? w.deletesRows(key, dayAt(before), amount) : w.deletesBackups(key, amount);
}
