import type { User } from "../../api/generated/admin_pb";
import { roleName } from "../../api/rights";
import { me } from "../../api/session";
import { at } from "../../browser/places";
import { number } from "../../format/number";
import { selectorText } from "../../parts/PlacePicker";
import { SortHeading, type SortKeys, sortedBy } from "../../parts/SortHeading";
import { w } from "./words";

const addressOf = (user: User): string => `${at.users()}/${encodeURIComponent(user.name)}`;

const KEYS: SortKeys<User> = {
  name: ({ name }) => name,
  role: ({ role }) => roleName(role),
  area: ({ area }) => selectorText(area),
  password: ({ hasPassword }) => Number(hasPassword),
  tokens: ({ tokens }) => tokens,
};

export function UserTable({ users, selected }: { users: readonly User[]; selected?: User }) {
  return (
    <section class="scroll">
      <table class="tbl pad" data-list>
        <thead>
          <tr>
            <SortHeading by="name" usual="name">{w.user}</SortHeading>
            <SortHeading by="role">{w.role}</SortHeading>
            <SortHeading by="area">{w.area}</SortHeading>
            <SortHeading by="password" class="wide">{w.password}</SortHeading>
            <SortHeading by="tokens" class="num wide">{w.tokens}</SortHeading>
          </tr>
        </thead>
        <tbody>
          {sortedBy(users, KEYS).map((user) => (
            <tr key={user.name} data-href={addressOf(user)} aria-selected={user === selected}>
              <td>
                <a class="med" href={addressOf(user)}>
                  {user.name}
                </a>{" "}
                {user.name === me.value?.name && <span class="tiny faint">{w.you}</span>}
              </td>
              <td>{roleName(user.role)}</td>
              <td>{user.area ? selectorText(user.area) : <span class="faint">{w.everything}</span>}</td>
              <td class="wide">{user.hasPassword ? w.yes : <span class="faint">{w.no}</span>}</td>
              <td class={`num wide ${user.tokens ? "" : "faint"}`}>{number(user.tokens)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
