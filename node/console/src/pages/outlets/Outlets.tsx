// Which systems are the readings pushed to, and do they get them?
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api, because } from "../../api/client";
import { type AddOutletReply, ListOutletsReplySchema, type Outlet, Outlets as Service } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { lackedRole } from "../../api/rights";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Ask } from "../../parts/Ask";
import { Blank } from "../../parts/Blank";
import { Copied } from "../../parts/Copied";
import { Head } from "../../parts/Head";
import { EditOutlet } from "./EditOutlet";
import { OutletTable } from "./OutletTable";
import "./outlets.css";
import { w } from "./words";

const EVERY_MS = 3_000;
const EXAMPLE = message(ListOutletsReplySchema, { outlets: [{ name: "erp", receiver: "https://erp.example.com" }] });

export function Outlets() {
  return lackedRole([Service.method.list]) ? <Blank title={w.noRight}>{w.noRightText}</Blank> : <All />;
}

function All() {
  const listed = useAnswer((options) => api.outlets.list({}, options), [], EVERY_MS);
  const [edited, setEdited] = useState<Outlet | "new">();
  const [removed, setRemoved] = useState<Outlet>();
  const [added, setAdded] = useState<AddOutletReply>();
  const saved = (reply?: AddOutletReply) => {
    if (reply?.secret) setAdded(reply);
    listed.again();
  };
  return (
    <>
      <Head title={w.title} answer={w.answer}>
        <Act call={Service.method.add} look="main" onClick={() => setEdited("new")}>
          {w.add}
        </Act>
      </Head>
      {added && (
        <div class="panel stack ask outlet-secret">
          <p class="med" role="status">
            {w.once(added.outlet?.name ?? "")}
          </p>
          <Copied text={added.secret} />
          <p>
            <button type="button" class="btn" onClick={() => setAdded(undefined)}>
              {w.kept}
            </button>
          </p>
        </div>
      )}
      <Answered of={listed} example={EXAMPLE}>
        {({ outlets }) => (outlets.length > 0 ? <OutletTable outlets={outlets} onChange={setEdited} onRemove={setRemoved} /> : <p class="sub">{w.none}</p>)}
      </Answered>
      {edited && <EditOutlet outlet={edited === "new" ? undefined : edited} onSaved={saved} onClose={() => setEdited(undefined)} />}
      {removed && (
        <Ask
          title={w.removeTitle(removed.name)}
          sub={w.removeText}
          leave={w.cancel}
          act={w.removeAct}
          isRisky
          onAct={(reason) => api.outlets.remove({ name: removed.name }, because(reason)).then(listed.again)}
          onClose={() => setRemoved(undefined)}
        />
      )}
    </>
  );
}
