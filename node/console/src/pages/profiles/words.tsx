import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Profiles", "型号配置", "Profile"],
  about: [
    "A profile says how a meter model is read. Check your own here, and save it for all nodes.",
    "型号配置规定如何抄读某一型号的热表。可在此检查自己编写的配置，并保存到所有节点。",
    "Ein Profil beschreibt, wie ein Zählermodell gelesen wird. Prüfen Sie hier Ihr eigenes, und speichern Sie es für alle Knoten.",
  ],
  startFrom: ["Start from a known profile", "以现有配置为基础", "Von einem bekannten Profil ausgehen"],
  choose: ["choose one", "请选择", "bitte wählen"],
  open: ["Open a file…", "打开文件…", "Datei öffnen…"],
  text: ["Profile (TOML, up to 64 KiB)", "型号配置（TOML，最大 64 KiB）", "Profil (TOML, bis 64 KiB)"],
  telegram: ["Telegram to try (optional)", "要试解的报文（可选）", "Telegramm zum Ausprobieren (optional)"],
  telegramHint: [
    "A wired meter's response in hexadecimal digits. For Modbus, all responses in order.",
    "有线热表的应答，十六进制。Modbus 请按顺序填入全部应答。",
    "Die Antwort eines drahtgebundenen Zählers in Hexadezimalziffern. Bei Modbus alle Antworten der Reihe nach.",
  ],
  empty: ["Choose, open or paste a profile first", "请先选择、打开或粘贴型号配置", "Wählen oder öffnen Sie zuerst ein Profil, oder fügen Sie eines ein"],
  check: ["Check", "检查", "Prüfen"],
  save: ["Save…", "保存…", "Speichern…"],
  download: ["Download TOML", "下载 TOML", "TOML herunterladen"],

  // the result
  edited: ["Changed since this check: check again.", "检查后内容已更改，请重新检查。", "Seit dieser Prüfung geändert: Prüfen Sie erneut."],
  refused: ["The profile cannot be read", "无法读取此型号配置", "Das Profil ist nicht lesbar"],
  showLine: (line: number) => [`Show line ${line}`, `定位到第 ${line} 行`, `Zeile ${line} zeigen`],
  passes: (name: string) => [`${name} passes the check`, `${name} 通过检查`, `${name} besteht die Prüfung`],
  fails: (name: string) => [`${name} fails the check`, `${name} 未通过检查`, `${name} besteht die Prüfung nicht`],
  recognisedBy: ["Recognised by", "识别依据", "Erkennung"],
  everyOther: ["every other meter", "其余所有热表", "alle übrigen Zähler"],
  nameOnly: ["its name only", "仅按名称指定", "nur über den Namen"],
  test: (nth: number, action: string) => [`Test ${nth}: ${action}`, `测试 ${nth}：${action}`, `Test ${nth}: ${action}`],
  agrees: ["ok", "一致", "stimmt"],
  differs: ["differs", "不一致", "weicht ab"],
  difference: (what: string, expected: string, got: string) => [
    `${what}: expected ${expected}, got ${got}`,
    `${what}：应为 ${expected}，实为 ${got}`,
    `${what}: erwartet ${expected}, erhalten ${got}`,
  ],
  untested: [
    "It has no [[golden]] telegram: add one that was recorded from a meter of this model.",
    "缺少 [[golden]] 测试报文：请添加一条从该型号热表记录的报文。",
    "Es hat kein [[golden]]-Telegramm: Ergänzen Sie eines, das von einem Zähler dieses Modells aufgezeichnet wurde.",
  ],

  // a change
  addTitle: (name: string, version: number) => [
    `Put version ${version} of ${name} in force?`,
    `启用 ${name} 的版本 ${version}？`,
    `Version ${version} von ${name} in Kraft setzen?`,
  ],
  addText: [
    "Every node uses it at once. Stored readings stay as they are, unless you decode them again.",
    "所有节点立即使用。已保存的读数保持不变，除非重新解析。",
    "Jeder Knoten verwendet sie sofort. Gespeicherte Ablesungen bleiben, bis Sie sie neu dekodieren.",
  ],
  add: ["Put in force", "启用", "In Kraft setzen"],
  removeTitle: (name: string) => [`Remove profile ${name}?`, `删除型号配置 ${name}？`, `Profil ${name} entfernen?`],
  remove: ["Remove", "删除", "Entfernen"],
  versionsKept: [
    "Its versions are kept, and can be put back.",
    "其各版本仍会保留，可以恢复。",
    "Seine Versionen bleiben erhalten und lassen sich wieder einsetzen.",
  ],
  builtInAgain: ["The built-in profile of this name counts again.", "将重新使用同名的内置配置。", "Das eingebaute Profil dieses Namens gilt wieder."],
  cancel: ["Cancel", "取消", "Abbrechen"],
  replaces: ["Replaces", "取代", "Ersetzt"],
  builtIn: ["the built-in profile", "内置配置", "das eingebaute Profil"],
  meters: ["Its meters", "相关热表", "Seine Zähler"],
  changed: ["With other values or flags", "数值或标志将改变", "Mit anderen Werten oder Hinweisen"],
  undecodable: ["No longer decodable", "将无法解析", "Nicht mehr dekodierbar"],
  before: ["Newest reading, as stored", "已保存的最新读数", "Neueste Ablesung, wie gespeichert"],
  after: ["After the change", "更改之后", "Nach der Änderung"],
  valve: (state: string) => [`Valve: ${state}`, `阀门：${state}`, `Ventil: ${state}`],
  unexamined: (meters: number, reason: string) => [
    `The telegrams of ${counted(meters, "meter")} were not examined: ${reason}`,
    `有 ${number(meters)} 块热表的报文未能检查：${reason}`,
    `Die Telegramme von ${counted(meters, "Zähler", "Zählern")} wurden nicht geprüft: ${reason}`,
  ],
  modbusWarning: [
    "Modbus responses have no register addresses. If the profile reads other registers now, do not decode older ones again.",
    "Modbus 应答不含寄存器地址。如果配置现在读取的是其他寄存器，请勿重新解析较早的应答。",
    "Modbus-Antworten enthalten keine Registeradressen. Liest das Profil jetzt andere Register, dekodieren Sie ältere nicht neu.",
  ],
  inForce: (name: string, version: number) => [
    `Version ${version} of ${name} is in force on every node.`,
    `${name} 的版本 ${version} 已在所有节点启用。`,
    `Version ${version} von ${name} gilt auf jedem Knoten.`,
  ],

  // the versions
  own: ["The plant's own profiles", "自有型号配置", "Eigene Profile der Anlage"],
  version: (version: number) => [`Version ${version}`, `版本 ${version}`, `Version ${version}`],
  versionHeading: ["Version", "版本", "Version"],
  usedBy: ["Used by", "使用节点", "Verwendet von"],
  allNodes: ["all nodes", "所有节点", "allen Knoten"],
  removed: ["removed", "已删除", "entfernt"],
  conflict: ["The nodes differ: choose a version", "各节点不一致：请选择版本", "Die Knoten weichen ab: Wählen Sie eine Version"],
  nodesWithout: (nodes: string) => [`Without this profile: ${nodes}`, `没有此配置的节点：${nodes}`, `Ohne dieses Profil: ${nodes}`],
  doubtful: (meters: number, names: string) => [
    `Readings of ${counted(meters, "meter")} may be wrong: ${names}`,
    `${number(meters)} 块热表的读数可能有误：${names}`,
    `Ablesungen von ${counted(meters, "Zähler", "Zählern")} können falsch sein: ${names}`,
  ],
  edit: ["Open", "打开", "Öffnen"],
  restore: ["Put in force…", "启用…", "In Kraft setzen…"],
  toRemove: ["Remove…", "删除…", "Entfernen…"],
});
