// Who may use the cluster, and what may each do?
import { useState } from "preact/hooks";
import { type Answer, useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Access, type User } from "../../api/generated/admin_pb";
import { lackedRole } from "../../api/rights";
import { at } from "../../browser/places";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import { type Known, EXAMPLE } from "./example";
import { EditUser } from "./EditUser";
import { UserPanel } from "./UserPanel";
import { UserTable } from "./UserTable";
import "./users.css";
import { w } from "./words";

const EVERY_MS = 10_000;

export function Users({ name }: { name?: string }) {
  return lackedRole([Access.method.listUsers]) ? <NoRight /> : <All name={name} />;
}

function All({ name }: { name?: string }) {
  const [isAdding, setAdding] = useState(false);
  const known: Answer<Known> = useAnswer(
    async (options) => {
      const [{ users }, { tokens }] = await Promise.all([api.access.listUsers({}, options), api.access.listTokens({}, options)]);
      return { users, tokens };
    },
    [],
    EVERY_MS,
  );
  return (
    <>
      <Head title={w.title} answer={known.value && answer(known.value.users)}>
        <Act call={Access.method.setUser} look="main" onClick={() => setAdding(true)}>
          {w.add}
        </Act>
      </Head>
      <Answered of={known} example={EXAMPLE}>
        {({ users, tokens }) => {
          const selected = name ? users.find((user) => user.name === name) : users[0];
          return (
            <div class={`pane r live users ${name ? "pick" : ""}`}>
              <UserTable users={users} selected={selected} />
              {selected && <UserPanel key={selected.name} user={selected} tokens={tokens} onChanged={known.again} />}
            </div>
          );
        }}
      </Answered>
      {isAdding && (
        <EditUser onClose={() => setAdding(false)} onSaved={known.again} />
      )}
    </>
  );
}

function answer(users: readonly User[]): string {
  return w.answer(users.length, users.filter((user) => user.role === "admin").length);
}

function NoRight() {
  const next = (
    <a class="btn main" href={at.settings()}>
      {w.settings}
    </a>
  );
  return (
    <Blank title={w.noRight} next={next}>
      {w.noRightText}
    </Blank>
  );
}
