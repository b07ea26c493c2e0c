// Who may do what. The rule of each call stands in its proto file, and nowhere else: the server and this page read the same.
import { getOption } from "@bufbuild/protobuf";
import type { DescMethod } from "@bufbuild/protobuf";
import { words } from "../language/words";
import { Caller, caller, clerk } from "./generated/rules_pb";
import { me } from "./session";
import { isStale } from "./status";

/** Each includes those before it. A clerk stands beside them: a viewer who may also make the calls that are marked for clerks. */
const ROLES: Record<string, Caller> = {
  viewer: Caller.VIEWER,
  operator: Caller.OPERATOR,
  engineer: Caller.ENGINEER,
  admin: Caller.ADMIN,
};

const w = words({
  metrics: ["metrics", "监控指标", "Metriken"],
  readings: ["readings", "读数", "Messwerte"],
  viewer: ["viewer", "查看员", "Betrachter"],
  clerk: ["clerk", "计费员", "Sachbearbeiter"],
  operator: ["operator", "操作员", "Bediener"],
  engineer: ["engineer", "工程师", "Techniker"],
  admin: ["admin", "管理员", "Administrator"],
  either: (one: string, other: string) => [`${one} or ${other}`, `${one}或${other}`, `${one} oder ${other}`],
  needs: (role: string) => [`Needs the role ${role}`, `需要${role}权限`, `Erfordert die Rolle ${role}`],
  stale: ["Unavailable while disconnected", "连接恢复后可用", "Ohne Verbindung nicht möglich"],
});

const OTHER_ROLES = ["metrics", "readings", "clerk"];

export const roleName = (role: string): string => (role in ROLES || OTHER_ROLES.includes(role) ? w[role as "viewer"] : role);

const roleFor = (call: DescMethod): string => {
  const needed = getOption(call, caller);
  return Object.keys(ROLES).find((role) => ROLES[role] === needed) ?? "admin";
};

function mayCall(call: DescMethod): boolean {
  const role = me.value?.role ?? "";
  if (role === "clerk" && getOption(call, clerk)) return true;
  const own = ROLES[role === "clerk" ? "viewer" : role] ?? Caller.ANYONE;
  return own >= (ROLES[roleFor(call)] ?? Caller.NODE);
}

/** The role that whoever is logged in lacks for one of these calls, in words: "clerk or engineer". undefined: none. */
export function lackedRole(calls: readonly DescMethod[]): string | undefined {
  const refused = calls.find((call) => !mayCall(call));
  if (!refused) return undefined;
  const needed = roleName(roleFor(refused));
  return getOption(refused, clerk) ? w.either(w.clerk, needed) : needed;
}

/** Why a call cannot be made now, in a few words; undefined: it can. */
export function whyNot(call: DescMethod): string | undefined {
  const lacked = lackedRole([call]);
  if (lacked) return w.needs(lacked);
  return isStale.value ? w.stale : undefined;
}
