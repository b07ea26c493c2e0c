// Who may do what. The rule of each call stands in its proto file, and nowhere else: the server and this page read the same.
import { getOption } from "@bufbuild/protobuf";
import type { DescMethod } from "@bufbuild/protobuf";
import { words } from "../language/words";
import { Caller, caller } from "./generated/rules_pb";
import { me } from "./session";
import { isStale } from "./status";

const ROLES: Record<string, Caller> = {
  viewer: Caller.VIEWER,
  operator: Caller.OPERATOR,
  engineer: Caller.ENGINEER,
  admin: Caller.ADMIN,
};

const w = words({
  viewer: ["viewer", "查看员", "Betrachter"],
  operator: ["operator", "操作员", "Bediener"],
  engineer: ["engineer", "工程师", "Techniker"],
  admin: ["admin", "管理员", "Administrator"],
  needs: (role: string) => [`Needs the role ${role}`, `需要${role}权限`, `Erfordert die Rolle ${role}`],
  stale: ["Unavailable while disconnected", "连接恢复后可用", "Ohne Verbindung nicht möglich"],
});

export const roleName = (role: string): string => (role in ROLES ? w[role as "viewer"] : role);

const roleFor = (call: DescMethod): string => {
  const needed = getOption(call, caller);
  return Object.keys(ROLES).find((role) => ROLES[role] === needed) ?? "admin";
};

/** The role that whoever is logged in lacks for one of these calls; undefined: none. */
export function lackedRole(calls: readonly DescMethod[]): string | undefined {
  const own = ROLES[me.value?.role ?? ""] ?? Caller.ANYONE;
  return calls.map(roleFor).find((role) => (ROLES[role] ?? Caller.NODE) > own);
}

/** Why a call cannot be made now, in a few words; undefined: it can. */
export function whyNot(call: DescMethod): string | undefined {
  const lacked = lackedRole([call]);
  if (lacked) return w.needs(roleName(lacked));
  return isStale.value ? w.stale : undefined;
}
