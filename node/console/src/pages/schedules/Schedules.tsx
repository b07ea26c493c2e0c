// When is which meter read, and what would another schedule change?
import { useState } from "preact/hooks";
import { useAnswer } from "../../api/answer";
import { api, because } from "../../api/client";
import { type Calendar, Plant, type SchedulePolicy } from "../../api/generated/admin_pb";
import { lackedRole } from "../../api/rights";
import { asked, changed, go } from "../../browser/address";
import { dayText, yearlyText } from "../../format/calendar";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Ask } from "../../parts/Ask";
import { Facts } from "../../parts/Facts";
import { Head } from "../../parts/Head";
import { EditCalendar } from "./EditCalendar";
import { EditPolicy } from "./EditPolicy";
import { Effect } from "./Effect";
import { CALENDAR, POLICIES } from "./example";
import { Policies } from "./Policies";
import "./schedules.css";
import { w } from "./words";

const EVERY_MS = 10_000;

export function Schedules() {
  const policies = useAnswer(async (options) => (await api.plant.listPolicies({}, options)).policies, [], EVERY_MS);
  const calendar = useAnswer((options) => api.plant.getCalendar({}, options), [], EVERY_MS);
  const [removed, remove] = useState<SchedulePolicy>();
  // What is edited stands in the address: ?edit=calendar, ?edit=policy for a new one, ?policy=winter.
  const [edit, name] = [asked<string>("edit", ""), asked<string>("policy", "")];
  const policy = policies.value?.find((policy) => policy.name === name);
  const mayEdit = !lackedRole([Plant.method.setPolicy]);
  const close = () => go(changed({ edit: undefined, policy: undefined }));
  return (
    <>
      <Head
        title={w.title}
        answer={policies.value && answer(policies.value)}
        acts={[Plant.method.setPolicy, Plant.method.setCalendar]}
      >
        <Act call={Plant.method.setPolicy} look="main" onClick={() => go(changed({ edit: "policy" }))}>
          {w.add}
        </Act>
      </Head>
      <div class="pane r schedules">
        <section>
          <h2 class="h2">{w.policies}</h2>
          <p class="small dim schedule-about">{w.policiesText}</p>
          <Answered of={policies} example={POLICIES}>
            {(policies) => <Policies policies={policies} onRemove={remove} />}
          </Answered>
        </section>
        <aside>
          <Answered of={calendar} example={CALENDAR}>
            {(calendar) => <CalendarPanel calendar={calendar} />}
          </Answered>
        </aside>
      </div>
      {mayEdit && policies.value && (edit === "policy" || policy) && (
        <EditPolicy key={name} policy={policy} all={policies.value} onClose={close} onSaved={policies.again} />
      )}
      {mayEdit && edit === "calendar" && calendar.value && (
        <EditCalendar calendar={calendar.value} onClose={close} onSaved={calendar.again} />
      )}
      {removed && <Remove name={removed.name} onClose={() => remove(undefined)} onDone={policies.again} />}
    </>
  );
}

function answer(policies: readonly SchedulePolicy[]): string {
  const following = policies.reduce((sum, policy) => sum + policy.following, 0);
  if (policies.length === 0) return w.noPolicies;
  return following ? w.answer(following, policies.length) : w.noneFollows;
}

function CalendarPanel({ calendar }: { calendar: Calendar }) {
  return (
    <div class="panel live">
      <div class="between">
        <h2 class="h2">{w.calendar}</h2>
        <Act call={Plant.method.setCalendar} onClick={() => go(changed({ edit: "calendar" }))}>
          {w.change}
        </Act>
      </div>
      <Facts
        of={[
          [w.zone, calendar.isZoneDefault ? w.zoneDefault : calendar.zone],
          [w.season, days(calendar.season, yearlyText) || w.allYear],
          ...calendar.seasons.map((season) => [w.seasonOf(season.year), days(season.days, dayText)] as const),
        ]}
      />
    </div>
  );
}

const days = (text: string, written: (day: string) => string): string => text.split("..").map(written).join(" – ");

function Remove({ name, onClose, onDone }: { name: string; onClose: () => void; onDone: () => void }) {
  return (
    <Ask
      title={w.removeTitle(name)}
      sub={w.removeText}
      leave={w.leave}
      act={w.removeAct(name)}
      isRisky
      onAct={(reason) => api.plant.removePolicy({ name }, because(reason)).then(onDone)}
      onClose={onClose}
    >
      <Effect about={name} tried={(options) => api.plant.removePolicy({ name, dryRun: true }, options)} />
    </Ask>
  );
}
