import type { Line } from "../../api/generated/admin_pb";
import { useAnswer } from "../../api/answer";
import { status } from "../../api/status";
import { changed, query } from "../../browser/address";
import { at } from "../../browser/places";
import { number } from "../../format/number";
import { Drawing, Paths } from "../../parts/Drawing";
import { Load } from "../../parts/Load";
import { Say } from "../../parts/Mark";
import { shares } from "../../parts/strips";
import { SortHeading } from "../../parts/SortHeading";
import { condition, placeOf } from "./condition";
import { type Day, ROWS, lastDay } from "./calls";
import { w } from "./words";

const DAY_EVERY_MS = 60_000;

interface Props {
  lines: readonly Line[];
  /** Its name. */
  selected?: string;
  page: number;
  /** On all pages. */
  total: number;
}

export function LineTable({ lines, selected, page, total }: Props) {
  const names = lines.map((line) => line.spec?.name ?? "");
  const day = useAnswer((options) => lastDay(names, options), [names.join("\n")], DAY_EVERY_MS).value;
  return (
    <section class="scroll">
      <table class="tbl pad lines" data-list>
        <thead>
          <tr>
            <SortHeading by="name">{w.line}</SortHeading>
            <SortHeading by="condition">{w.condition}</SortHeading>
            <SortHeading by="node" class="wide from-600">{w.owner}</SortHeading>
            <SortHeading by="meters" class="num wide from-600">{w.meters}</SortHeading>
            <SortHeading by="missing" class="num">{w.missing}</SortHeading>
            <SortHeading by="load" class="wide from-770">{w.load}</SortHeading>
            <th class="wide hours">{w.day}</th>
          </tr>
        </thead>
        <tbody>
          {lines.map((line) => (
            <LineRow key={line.id} line={line} isSelected={line.spec?.name === selected} day={day} />
          ))}
        </tbody>
      </table>
      {total > ROWS && <Pages page={page} total={total} />}
    </section>
  );
}

function Pages({ page, total }: { page: number; total: number }) {
  const link = (to: number, text: string) => (
    <a class="btn" href={changed({ page: to > 1 ? String(to) : undefined })} onClick={() => scrollTo(0, 0)}>
      {text}
    </a>
  );
  return (
    <nav class="row wrap more" aria-label={w.pages}>
      {page > 1 && link(page - 1, w.previous)}
      {page * ROWS < total && link(page + 1, w.next)}
      <span class="small faint">{w.shown((page - 1) * ROWS + 1, Math.min(page * ROWS, total), total)}</span>
    </nav>
  );
}

function LineRow({ line, isSelected, day }: { line: Line; isSelected: boolean; day?: Day }) {
  const name = line.spec?.name ?? "";
  const href = at.line(name) + query();
  const { kind, text } = condition(line);
  const silent = line.condition?.silent ?? 0;
  const owner = status.value?.nodes.find((node) => node.id === line.node)?.name;
  return (
    <tr data-href={href} aria-selected={isSelected}>
      <td class="nowrap">
        <a class="med" href={href}>
          {name}
        </a>
        <br />
        <span class="tiny faint">{placeOf(line)}</span>
      </td>
      <td class="condition">
        <Say kind={kind}>{text}</Say>
      </td>
      <td class="wide nowrap from-600">{owner ?? <span class="faint">{w.none}</span>}</td>
      <td class="num wide from-600">{number(line.meters)}</td>
      <td class={`num ${silent ? "bad b" : "faint"}`}>{number(silent)}</td>
      <td class="wide from-770">
        {line.listens ? <span class="faint">–</span> : <Load percent={Math.round((line.loadPermille ?? 0) / 10)} />}
      </td>
      <td class="wide hours">
        <Drawing height={16}>{(width) => <Paths of={shares(width, 16, day?.get(name) ?? [])} />}</Drawing>
      </td>
    </tr>
  );
}
