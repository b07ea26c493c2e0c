import { words } from "../../language/words";

export const w = words({
  title: ["Profiles", "型号配置", "Profile"],
  about: [
    "A profile says how a meter model is read. Check your own here: nothing is stored or installed.",
    "型号配置规定如何抄读某一型号的热表。可在此检查自己编写的配置：不会保存或安装任何内容。",
    "Ein Profil beschreibt, wie ein Zählermodell gelesen wird. Prüfen Sie hier Ihr eigenes: Nichts wird gespeichert oder installiert.",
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
  save: ["Download TOML", "下载 TOML", "TOML herunterladen"],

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
  install: [
    "To install a profile, an admin copies its file into the folder that node.profiles names on every node, and restarts the nodes one at a time.",
    "如需安装，请管理员把文件复制到每个节点的 node.profiles 所指目录，并逐个重启节点。",
    "Zum Installieren kopiert ein Administrator die Datei auf jedem Knoten in den Ordner, den node.profiles nennt, und startet die Knoten nacheinander neu.",
  ],
});
