// What people call the sections of the settings, and how they are grouped.
import type { SettingSection } from "../../api/generated/settings_pb";
import { said, type Translated } from "../../language/words";
import { w } from "./words";

interface Group {
  title: Translated<string>;
  /** By the name of a section, without the number of a port. */
  sections: Readonly<Record<string, Translated<string>>>;
}

const PORTS = "dialin";
/** The section whose keys are paths. */
export const CERTIFICATES = "certificates";

const GROUPS: readonly Group[] = [
  {
    title: ["Who is told", "通知", "Benachrichtigung"],
    sections: {
      alarms: ["When alarms open and repeat", "报警的触发与重复", "Auslösen und Wiederholen von Alarmen"],
      "alarms.email": ["Alarms by mail", "邮件报警", "Alarme per E-Mail"],
      "alarms.webhook": ["Alarms to a chat or a program", "群聊或 Webhook 报警", "Alarme an einen Chat oder ein Programm"],
      "alarms.mqtt": ["Alarms by MQTT", "MQTT 报警", "Alarme per MQTT"],
      mail: ["Mail to residents", "住户邮件", "E-Mail an Bewohner"],
    },
  },
  {
    title: ["What is kept", "数据保留", "Aufbewahrung"],
    sections: {
      mysql: ["Retention of readings and logs", "读数与日志的保留期", "Aufbewahrung von Messwerten und Protokollen"],
      ledger: ["Ledger of readings", "抄表台账", "Ablesenachweis"],
      archive: ["Archive", "归档", "Archiv"],
      backup: ["Backups", "备份", "Sicherungen"],
    },
  },
  {
    title: ["Reading meters", "抄表", "Auslesen"],
    sections: {
      [PORTS]: ["DTU port", "DTU 端口", "DTU-Port"],
      polling: ["Polling", "轮询", "Abfrage"],
      backfill: ["Filling gaps from meters' logs", "从热表历史数据补抄", "Lücken aus Zählerspeichern füllen"],
      sanity: ["Checks of readings", "读数校验", "Prüfung der Messwerte"],
      commands: ["Commands", "指令", "Befehle"],
    },
  },
  {
    title: ["Logging in", "登录", "Anmeldung"],
    sections: {
      access: ["Logins and passwords", "登录与密码", "Anmeldungen und Passwörter"],
      "access.openid": ["Single sign-on", "单点登录", "Single Sign-on"],
    },
  },
  {
    title: ["Cluster", "集群", "Cluster"],
    sections: {
      admin: ["Status", "状态", "Status"],
      membership: ["Voters and dead nodes", "投票节点与失效节点", "Stimmberechtigte und ausgefallene Knoten"],
      assigner: ["Assigning lines to nodes", "线路分配", "Zuteilung der Linien"],
      [CERTIFICATES]: ["Certificates of lines and outlets", "线路与推送出口的证书", "Zertifikate von Linien und Ausgängen"],
      cloud: ["Nodes on OpenStack", "OpenStack 节点", "Knoten in OpenStack"],
    },
  },
];

export const isPort = (section: SettingSection): boolean => section.name.startsWith(`${PORTS}.`);

const kindOf = (section: SettingSection): string => (isPort(section) ? PORTS : section.name);

const groupOf = (section: SettingSection): Group | undefined => GROUPS.find((group) => kindOf(section) in group.sections);

export function titleOf(section: SettingSection): string {
  if (section.isNew) return w.newPort;
  const title = groupOf(section)?.sections[kindOf(section)];
  if (!title) return section.name;
  return isPort(section) ? `${said(title)} ${section.name.slice(PORTS.length + 1)}` : said(title);
}

/** Returns the sections by group. One that has no group here stands in the last. */
export function grouped(sections: readonly SettingSection[]): { title: string; sections: SettingSection[] }[] {
  const within = (group: Group) => {
    const order = Object.keys(group.sections);
    const own = sections.filter((section) => (groupOf(section) ?? GROUPS.at(-1)) === group);
    return own.toSorted((one, other) => order.indexOf(kindOf(one)) - order.indexOf(kindOf(other)));
  };
  return GROUPS.map((group) => ({ title: said(group.title), sections: within(group) })).filter((group) => group.sections.length > 0);
}

/** Returns a key without its section. */
export const nameOf = (key: string): string => key.slice((key.startsWith(CERTIFICATES) ? CERTIFICATES.length : key.lastIndexOf(".")) + 1);
