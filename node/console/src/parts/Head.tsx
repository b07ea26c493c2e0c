// How a page begins: its name, its answer in one sentence, and what can be done here.
import type { DescMethod } from "@bufbuild/protobuf";
import type { ComponentChildren } from "preact";
import { lackedRole, roleName } from "../api/rights";
import { me } from "../api/session";
import { words } from "../language/words";
import { Mark } from "./Mark";

const w = words({
  lacks: (own: string, needed: string, hasArea: boolean) => [
    <>
      You are <b>{own}</b>: you see {hasArea ? "only what is in your area" : "everything here"}. What changes something needs the role {needed};
      whoever administers the cluster can give it to you.
    </>,
    <>
      您是<b>{own}</b>：{hasArea ? "只能查看您区域内的内容" : "可以查看全部内容"}。更改需要{needed}权限，请联系集群管理员。
    </>,
    <>
      Sie sind <b>{own}</b>: Sie sehen {hasArea ? "nur Ihren Bereich" : "hier alles"}. Für Änderungen ist die Rolle {needed} nötig; wer den Cluster
      verwaltet, kann sie Ihnen geben.
    </>,
  ],
});

interface Props {
  title: string;
  /** What else names the thing, below the title. */
  about?: string;
  /** The page's answer, in words; undefined keeps its place free until it is known. */
  answer?: ComponentChildren;
  /** The calls behind the page's buttons: who may not make them is told so once. */
  acts?: readonly DescMethod[];
  /** Buttons. */
  children?: ComponentChildren;
}

export function Head(props: Props) {
  const { title, about, answer, acts = [], children } = props;
  const lacked = me.value && lackedRole(acts);
  return (
    <>
      {lacked && (
        <div class="note">
          <Mark kind="open" />
          <span>{w.lacks(roleName(me.value?.role ?? ""), lacked, Boolean(me.value?.area))}</span>
        </div>
      )}
      <div class="between">
        <div>
          <h1 class="h1">{title}</h1>
          {about && <p class="med about">{about}</p>}
          {"answer" in props && <p class="sub answer">{answer}</p>}
        </div>
        {children && <div class="row wrap">{children}</div>}
      </div>
    </>
  );
}
