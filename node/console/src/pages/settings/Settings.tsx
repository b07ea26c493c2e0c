// Whoever is logged in: password, tokens, language. And what the nodes are, with their certificates.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { Access } from "../../api/generated/admin_pb";
import { lackedRole, roleName } from "../../api/rights";
import { me } from "../../api/session";
import { Answered } from "../../parts/Answered";
import { Head } from "../../parts/Head";
import { UserTokens } from "../../parts/UserTokens";
import { Authorities } from "./Authorities";
import { BrowserCertificate } from "./BrowserCertificate";
import { Look } from "./Look";
import { NodeList } from "./NodeList";
import { Password } from "./Password";
import "./settings.css";
import { w } from "./words";

export function Settings() {
  const tokens = useAnswer(async (options) => (await api.access.listTokens({}, options)).tokens, []);
  const user = me.value;
  if (!user) return null;
  return (
    <>
      <Head title={w.title} answer={w.answer(user.name, roleName(user.role), user.area)} />
      <div class="settings">
        <section>
          <Look />
          <Password user={user} />
          <Answered of={tokens} example={[]}>
            {(known) => <UserTokens user={user.name} tokens={known} onChanged={tokens.again} />}
          </Answered>
        </section>
        <section>
          <NodeList />
          <BrowserCertificate />
          {!lackedRole([Access.method.listAuthorities]) && <Authorities />}
        </section>
      </div>
    </>
  );
}
