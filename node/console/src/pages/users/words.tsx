import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Users and tokens", "用户与令牌", "Benutzer und Tokens"],
  answer: (users: number, admins: number) => [
    `${counted(users, "user")}, among them ${counted(admins, "admin")}`,
    `${number(users)} 个用户，其中管理员 ${number(admins)} 个`,
    `${counted(users, "Benutzer", "Benutzer")}, davon ${counted(admins, "Administrator", "Administratoren")}`,
  ],
  add: ["Add a user", "添加用户", "Benutzer anlegen"],
  noRight: ["Only admins can view users", "只有管理员可以查看用户", "Nur Administratoren sehen die Benutzer"],
  noRightText: [
    "Your own password, tokens and logins are in the settings.",
    "您自己的密码、令牌和登录在“设置”中。",
    "Ihr eigenes Passwort, Ihre Tokens und Anmeldungen finden Sie in den Einstellungen.",
  ],
  settings: ["Go to the settings", "前往设置", "Zu den Einstellungen"],

  user: ["User", "用户", "Benutzer"],
  role: ["Role", "角色", "Rolle"],
  area: ["Area", "区域", "Bereich"],
  everything: ["everything", "全部", "alles"],
  password: ["Password", "密码", "Passwort"],
  yes: ["yes", "有", "ja"],
  no: ["none: needs a token", "无，需使用令牌", "keines: braucht ein Token"],
  tokens: ["Tokens", "令牌", "Tokens"],
  since: ["Created", "创建于", "Angelegt"],
  you: ["you", "本人", "Sie"],
  back: ["All users", "全部用户", "Alle Benutzer"],
  newNodes: ["Join tokens are created on the Nodes page.", "新节点的令牌在添加节点时创建。", "Beitrittstokens werden auf der Seite „Knoten“ erstellt."],

  edit: ["Change…", "更改…", "Ändern…"],
  editTitle: (name: string) => [`Change ${name}`, `更改 ${name}`, `${name} ändern`],
  save: ["Save", "保存", "Speichern"],
  leave: ["Cancel", "不做更改", "Abbrechen"],
  name: ["Name", "名称", "Name"],
  viewer: ["viewer: sees everything, changes nothing", "查看员：可查看，不能更改", "Betrachter: sieht alles, ändert nichts"],
  clerk: ["clerk: does the billing, sends no commands", "计费员：办理计费，不能下发指令", "Sachbearbeiter: rechnet ab, sendet keine Befehle"],
  operator: ["operator: sends commands, traces lines", "操作员：可下发指令、监听线路", "Bediener: sendet Befehle, liest Linien mit"],
  engineer: [
    "engineer: also changes lines, meters and schedules",
    "工程师：还可更改线路、热表和计划",
    "Techniker: ändert auch Linien, Zähler und Zeitpläne",
  ],
  admin: ["admin: also changes the cluster and its users", "管理员：还可更改集群和用户", "Administrator: ändert auch den Cluster und seine Benutzer"],
  readings: [
    "readings: for a program; readings without tenants or addresses",
    "读数：供程序使用，只有读数，不含住户和地址",
    "Messwerte: für ein Programm; Messwerte ohne Mieter und Adressen",
  ],
  metrics: ["metrics: for Prometheus; nothing but metrics", "监控指标：供 Prometheus 使用，只有指标", "Metriken: für Prometheus; nur Metriken"],
  areaHint: ["Area: only these lines and meters", "区域：仅限这些线路和热表", "Bereich: nur diese Linien und Zähler"],
  newPassword: ["New password; empty: unchanged", "新密码；留空则不变", "Neues Passwort; leer: unverändert"],
  firstPassword: [
    "Password; empty for a program, which needs a token",
    "密码；程序使用令牌，可留空",
    "Passwort; leer für ein Programm, das ein Token braucht",
  ],
  ends: [
    "A new password ends all logins of this user.",
    "设置新密码会结束该用户的全部登录。",
    "Ein neues Passwort beendet alle Anmeldungen dieses Benutzers.",
  ],
  suggest: ["Generate", "生成", "Erzeugen"],

  remove: ["Remove…", "删除…", "Entfernen…"],
  removeTitle: (name: string) => [`Remove ${name}?`, `删除 ${name}？`, `${name} entfernen?`],
  removeText: [
    "All their tokens and logins are revoked. The audit log is kept.",
    "全部令牌和登录同时失效。审计日志会保留。",
    "Alle Tokens und Anmeldungen werden widerrufen. Das Audit-Log bleibt erhalten.",
  ],
  removeAct: (name: string) => [`Remove ${name}`, `删除 ${name}`, `${name} entfernen`],
});
