import { words } from "../../language/words";

export const w = words({
  title: ["Configuration", "配置", "Konfiguration"],
  answer: [
    "These settings hold on every node. A change needs no restart.",
    "这些设置对所有节点生效，更改后无需重启。",
    "Diese Einstellungen gelten auf jedem Knoten. Eine Änderung erfordert keinen Neustart.",
  ],
  noRight: ["Only administrators see the configuration", "只有管理员可以查看配置", "Nur Administratoren sehen die Konfiguration"],
  noRightText: [
    "Whoever administers the cluster can change it for you.",
    "如需更改，请联系集群管理员。",
    "Wer den Cluster verwaltet, kann sie für Sie ändern.",
  ],
  newPort: ["New DTU port", "新建 DTU 端口", "Neuer DTU-Port"],
  conflicts: [
    "The nodes' files differed in some settings. The cluster has kept what deletes least and tells most. Change them, or keep them all.",
    "各节点的配置文件在部分设置上不一致。集群保留了删除最少、通知最多的值。请修改这些设置，或全部保留。",
    "Die Dateien der Knoten wichen in einigen Einstellungen ab. Der Cluster hat behalten, was am wenigsten löscht und am meisten meldet. Ändern Sie sie, oder behalten Sie alle.",
  ],
  keepAll: ["Keep them all…", "全部保留…", "Alle behalten…"],
  inConflict: ["files differed", "配置文件不一致", "Dateien wichen ab"],

  // the form
  back: ["← Configuration", "← 配置", "← Konfiguration"],
  byDefault: (value: string) => [`default: ${value}`, `默认：${value}`, `Standard: ${value}`],
  hidden: [
    "It is set, and cannot be shown. Give a new one to replace it.",
    "已设置，不可查看。输入新值即可替换。",
    "Gesetzt, aber nicht einsehbar. Ein neuer Wert ersetzt ihn.",
  ],
  typeSecret: ["The secret itself, not a path", "请输入密码本身，而非路径", "Das Geheimnis selbst, kein Pfad"],
  newCertificate: ["Add a file", "添加文件", "Datei hinzufügen"],
  newCertificateHint: [
    "A line or an outlet names it by a slash and its file name, such as /broker-ca.pem.",
    "线路或推送出口用斜杠加文件名来引用它，例如 /broker-ca.pem。",
    "Eine Linie oder ein Ausgang nennt sie mit Schrägstrich und Dateinamen, etwa /broker-ca.pem.",
  ],
  unset: ["Remove it", "移除", "Entfernen"],
  save: ["Save…", "保存…", "Speichern…"],
  nothingEdited: ["Nothing has been changed", "没有更改", "Nichts wurde geändert"],
  saved: ["Saved.", "已保存。", "Gespeichert."],
  test: ["Test", "测试", "Testen"],
  saveFirst: ["Save first", "请先保存", "Zuerst speichern"],
  testing: ["Testing…", "正在测试…", "Test läuft…"],
  works: ["The test has succeeded.", "测试成功。", "Der Test war erfolgreich."],
  reset: ["Return to the defaults…", "恢复默认值…", "Auf Standard zurücksetzen…"],
  removePort: ["Remove the port…", "移除端口…", "Port entfernen…"],

  // the change
  changeTitle: ["Change the configuration?", "更改配置？", "Konfiguration ändern?"],
  changeText: ["Every node applies it within seconds.", "所有节点将在数秒内应用。", "Jeder Knoten übernimmt sie binnen Sekunden."],
  notSet: ["not set", "未设置", "nicht gesetzt"],
  replaced: ["is replaced", "将被替换", "wird ersetzt"],
  stays: ["stays as it is", "保持不变", "bleibt unverändert"],
  forgotten: ["is forgotten, because its destination changes", "因目标地址改变而被清除", "wird verworfen, weil sich das Ziel ändert"],
  unknown: ["unknown", "未知", "unbekannt"],
  deletesRows: (key: string, day: string, amount: string) => [
    `${key} deletes what is older than ${day}. Rows: ${amount}.`,
    `${key} 将删除 ${day} 之前的数据。行数：${amount}。`,
    `${key} löscht, was älter ist als ${day}. Zeilen: ${amount}.`,
  ],
  deletesBackups: (key: string, amount: string) => [
    `${key} deletes older backups: up to ${amount}.`,
    `${key} 将删除较早的备份：最多 ${amount} 个。`,
    `${key} löscht ältere Sicherungen: bis zu ${amount}.`,
  ],
  cancel: ["Cancel", "取消", "Abbrechen"],
  apply: ["Apply", "应用", "Übernehmen"],
  applyAndDelete: ["Apply and delete", "应用并删除", "Übernehmen und löschen"],
});
