// What can be asked of a meter: valve-percent=40 is "Set valve to 40 %".
import { type Translated, said } from "../language/words";

const ACTIONS: Readonly<Record<string, (value: string) => Translated<string>>> = {
  "read-now": () => ["Read now", "立即抄读", "Jetzt ablesen"],
  "valve-open": () => ["Open valve", "开阀", "Ventil öffnen"],
  "valve-close": () => ["Close valve", "关阀", "Ventil schließen"],
  "valve-percent": (value) => [`Set valve to ${value} %`, `阀门开度设为 ${value} %`, `Ventil auf ${value} % stellen`],
  "set-clock": () => ["Set clock", "校时", "Uhr stellen"],
  "set-address": (value) => [`Change address to ${value}`, `地址改为 ${value}`, `Adresse in ${value} ändern`],
  "application-reset": () => ["Reset application", "应用复位", "Anwendung zurücksetzen"],
  raw: () => ["Send bytes", "发送报文", "Bytes senden"],
};

export function actionName(action: string): string {
  const [name = "", value = ""] = action.split("=");
  const known = ACTIONS[name];
  return known ? said(known(value)) : action;
}

const STATES: Readonly<Record<string, Translated<string>>> = {
  queued: ["queued", "排队中", "wartet"],
  running: ["running", "执行中", "läuft"],
  verified: ["verified", "已确认", "bestätigt"],
  acknowledged: ["acknowledged", "已应答", "quittiert"],
  answered: ["answered", "已返回", "beantwortet"],
  refused: ["refused", "被拒绝", "abgelehnt"],
  failed: ["failed", "失败", "fehlgeschlagen"],
  expired: ["expired", "已过期", "abgelaufen"],
  cancelled: ["cancelled", "已取消", "abgebrochen"],
  unknown: ["unknown", "结果未知", "unbekannt"],
};

export const stateName = (state: string): string => (STATES[state] ? said(STATES[state]) : state);
