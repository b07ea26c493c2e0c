// The list that a technician takes along, on a phone or on paper.
import { useAnswer } from "../../../api/answer";
import { api } from "../../../api/client";
import { type RoundBuilding, RoundSchema, type RoundStop } from "../../../api/generated/heat_pb";
import { message } from "../../../api/numbers";
import { changed, query } from "../../../browser/address";
import { at } from "../../../browser/places";
import { findingText, kindName } from "../../../codes/findings";
import { ADVICES } from "../../../codes/generated/catalogue";
import { missedName } from "../../../codes/missed";
import { capital } from "../../../codes/problems";
import { say } from "../../../codes/say";
import { now } from "../../../format/clock";
import { dayAt, when } from "../../../format/time";
import { Answered } from "../../../parts/Answered";
import { Facts } from "../../../parts/Facts";
import { Head } from "../../../parts/Head";
import { placeText } from "../../../parts/placeNames";
import { chosen } from "./choice";
import { w } from "./words";

const EXAMPLE = message(RoundSchema, { buildings: [{ place: { building: "Alder House" }, stops: [{ meter: "line-001-m001", serialNumber: "12345678" }] }] });

export function Sheet() {
  const findings = chosen("finding")
    .filter((id) => /^\d{1,15}$/.test(id))
    .map(Number);
  const round = useAnswer((options) => api.heat.getRound({ findings, meters: chosen("meter") }, options), [query()]);
  const buildings = round.value?.buildings;
  return (
    <div class="round">
      <Head title={w.title} answer={buildings && w.size(buildings.flatMap(({ stops }) => stops).length, buildings.length, dayAt(now()))}>
        <a class="btn unprinted" href={changed({ show: undefined })}>
          {w.change}
        </a>
        <button type="button" class="btn main unprinted" onClick={() => print()}>
          {w.print}
        </button>
      </Head>
      <Answered of={round} example={EXAMPLE}>
        {({ buildings }) => buildings.map((building) => <Building key={building.path} building={building} />)}
      </Answered>
    </div>
  );
}

function Building({ building: { place, stops } }: { building: RoundBuilding }) {
  return (
    <section class="sec">
      <h2 class="h2">{placeText(place) || w.unplaced}</h2>
      <ol>
        {stops.map((stop) => (
          <Stop key={stop.meter} stop={stop} />
        ))}
      </ol>
    </section>
  );
}

function Stop({ stop: { meter, line, labels, serialNumber, resident, postalAddress, findings, silent, checkCode, check } }: { stop: RoundStop }) {
  const { unit = "", household = "" } = labels;
  return (
    <li class="round-stop">
      <div>
        <h3 class="b">{placeText({ unit, household }) || meter}</h3>
        <Facts
          class="left"
          of={[
            resident ? [w.resident, resident] : undefined,
            postalAddress ? [w.address, postalAddress.split("\n").join(", ")] : undefined,
            [w.serial, serialNumber ? <b class="b">{serialNumber}</b> : w.unknown],
            [
              w.meter,
              <a class="link" href={at.meter(meter)}>
                {meter}
              </a>,
            ],
            [w.line, line],
          ]}
        />
      </div>
      <div class="stack">
        {findings.map((finding) => {
          const [what, check] = findingText(finding);
          return (
            <Task
              key={finding.id}
              title={kindName(finding.kind)}
              href={at.finding(finding.id)}
              what={finding.state === "open" ? what : w.closed}
              check={check}
            />
          );
        })}
        {silent && (
          <Task
            title={w.notRead}
            href={at.meter(meter)}
            what={capital(w.silent(missedName(silent.reason), silent.since ? when(silent.since) : ""))}
            check={capital(say(ADVICES, { code: checkCode, parameters: {} }) ?? check)}
          />
        )}
        {!silent && findings.length === 0 && <p class="dim">{w.notSilent}</p>}
        <a class="link small unprinted" href={at.exchange(meter)}>
          {w.exchange}
        </a>
      </div>
    </li>
  );
}

function Task({ title, href, what, check }: { title: string; href: string; what: string; check: string }) {
  return (
    <div class="round-task">
      <a class="link b" href={href}>
        {title}
      </a>
      <p class="small dim">{what}</p>
      <p>{check}</p>
    </div>
  );
}
