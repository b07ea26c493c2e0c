// How homes are spread around their target temperature. Each class has a sign beside its colour.
import "./rooms.css";
import type { RoomFigures } from "../../api/generated/heat_pb";
import { said, type Translated } from "../../language/words";
import { amount, shareText } from "./figures";
import { w } from "./words";

interface RoomClass {
  key: "cold" | "cool" | "onTarget" | "warm" | "hot";
  sign: string;
  name: Translated<string>;
  /** Against the target. The cluster sorts homes into the classes. */
  range: string;
}

export const ROOM_CLASSES: readonly RoomClass[] = [
  { key: "cold", sign: "↓↓", name: ["cold", "过冷", "kalt"], range: "< −2 K" },
  { key: "cool", sign: "↓", name: ["cool", "偏冷", "kühl"], range: "−2 … −1 K" },
  { key: "onTarget", sign: "•", name: ["on target", "达标", "im Soll"], range: "−1 … +2 K" },
  { key: "warm", sign: "↑", name: ["warm", "偏热", "warm"], range: "+2 … +4 K" },
  { key: "hot", sign: "↑↑", name: ["hot", "过热", "zu warm"], range: "> +4 K" },
];

/** That of most of its days. */
export const usualClass = (rooms: RoomFigures): RoomClass => ROOM_CLASSES.reduce((most, next) => (rooms[next.key] > rooms[most.key] ? next : most));

const shareOf = (rooms: RoomFigures, { key }: RoomClass): string => shareText(rooms[key] / rooms.homeDays);

export function RoomBar({ rooms }: { rooms: RoomFigures }) {
  const present = ROOM_CLASSES.filter(({ key }) => rooms[key] > 0);
  const label = present.map((one) => `${said(one.name)} ${shareOf(rooms, one)}`).join(", ");
  return (
    <span class="room-bar" role="img" aria-label={label} title={label}>
      {present.map(({ key, sign }) => (
        <i key={key} class={`room in-${key}`} style={{ flexGrow: rooms[key] }}>
          {sign}
        </i>
      ))}
    </span>
  );
}

/** With `rooms`, each class has its share. */
export function RoomLegend({ rooms }: { rooms?: RoomFigures }) {
  return (
    <ul class="legend room-legend">
      {ROOM_CLASSES.map((one) => (
        <li key={one.key}>
          <i class={`room in-${one.key}`} aria-hidden="true">
            {one.sign}
          </i>
          {rooms && <b>{shareOf(rooms, one)}</b>} {said(one.name)} <span class="faint">{one.range}</span>
        </li>
      ))}
    </ul>
  );
}

/** Nothing without room sensors. */
export function Rooms({ rooms }: { rooms?: RoomFigures }) {
  if (!rooms?.homeDays) return null;
  return (
    <div class="rooms live">
      <p class="small dim">
        <b>{w.rooms}</b> {w.meanAndTarget(amount(rooms.meanCelsius, "°C"), amount(rooms.targetCelsius, "°C"))} <span class="faint wide">{w.homeDays}</span>
      </p>
      <RoomBar rooms={rooms} />
      <RoomLegend rooms={rooms} />
    </div>
  );
}
