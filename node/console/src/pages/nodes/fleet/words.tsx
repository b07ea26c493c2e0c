import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const w = words({
  // machines
  machines: ["Cloud machines", "云主机", "Cloud-Maschinen"],
  noMachines: [
    "None. Launched machines appear here, and among the nodes once they have joined.",
    "暂无。新增的云主机显示在这里，加入集群后也列在节点中。",
    "Keine. Gestartete Maschinen erscheinen hier und nach ihrem Beitritt bei den Knoten.",
  ],
  machine: ["Machine", "云主机", "Maschine"],
  phase: ["Phase", "阶段", "Phase"],
  since: ["Launched", "新增时间", "Gestartet"],
  by: (name: string) => [`by ${name}`, `由 ${name}`, `von ${name}`],
  byRules: ["by autoscaling", "按规则", "durch Autoskalierung"],
  actions: ["Actions", "操作", "Aktionen"],
  failures: (servers: number) => [
    `${counted(servers, "server")} failed so far`,
    `已有 ${number(servers)} 台主机未能投入使用`,
    `bisher ${counted(servers, "Server", "Server")} fehlgeschlagen`,
  ],
  sinceThen: (at: string) => [`since ${at}`, `始于 ${at}`, `seit ${at}`],

  // phases, as on the command line, and what happens in them
  wanted: ["wanted", "待创建", "angefordert"],
  building: ["building", "创建中", "wird erstellt"],
  booting: ["booting", "启动中", "startet"],
  running: ["running", "运行中", "läuft"],
  draining: ["draining", "移交中", "wird geräumt"],
  stopping: ["stopping", "停机中", "stoppt"],
  deleting: ["deleting", "删除中", "wird gelöscht"],
  unknown: ["unknown", "未知", "unbekannt"],
  dead: ["node dead", "节点已停止", "Knoten ausgefallen"],
  wantedText: ["Requesting a server", "正在向云平台申请主机", "Server wird angefordert"],
  buildingText: ["Building the server", "云平台正在创建主机", "Server wird erstellt"],
  bootingText: ["Booting and joining the cluster", "主机正在启动，节点随后加入", "Startet und tritt dem Cluster bei"],
  runningText: ["Its node is in the cluster", "节点已加入集群", "Ihr Knoten ist im Cluster"],
  drainingText: ["Handing over lines and readings", "正在将线路和读数移交其他节点", "Linien und Ablesungen werden übergeben"],
  stoppingText: ["Stopping the node", "节点正在停机", "Knoten wird gestoppt"],
  deletingText: ["Deleting the server", "正在删除主机", "Server wird gelöscht"],
  deadText: ["Its server runs, but its node is not responding", "主机仍在运行，但节点没有响应", "Ihr Server läuft, aber ihr Knoten antwortet nicht"],
  unknownText: ["The leader cannot get its state from the cloud", "主节点暂时无法从云平台得知", "Der Leader erfährt ihren Zustand nicht von der Cloud"],

  // launching
  launch: ["Launch…", "新增云主机…", "Starten…"],
  launchTitle: ["Launch nodes on the cloud?", "新增云主机？", "Knoten in der Cloud starten?"],
  launchText: [
    "Each node gets its own machine, joins automatically and takes over some lines.",
    "每个节点使用一台新的云主机，并自动加入集群，随后线路会自动分配给它。",
    "Jeder Knoten erhält eine eigene Maschine, tritt automatisch bei und übernimmt einige Linien.",
  ],
  howMany: ["Count", "数量", "Anzahl"],
  launchAct: (n: number) => [`Launch ${counted(n, "node")}`, `新增 ${number(n)} 台`, `${counted(n, "Knoten", "Knoten")} starten`],
  launchNone: ["Cancel", "不新增", "Abbrechen"],
  fromTo: (from: number, to: number) => [
    `${number(from)} → ${number(to)}`,
    `${number(from)} → ${number(to)}`,
    `${number(from)} → ${number(to)}`,
  ],
  theRulesSay: ["Autoscaling", "规则", "Autoskalierung"],
  tooMany: (max: number) => [
    `the maximum is ${number(max)}: excess nodes will be retired`,
    `上限为 ${number(max)}：超出的会再次下线`,
    `das Maximum ist ${number(max)}: Überzählige Knoten werden stillgelegt`,
  ],

  // retiring
  retire: ["Retire…", "下线…", "Stilllegen…"],
  retireTitle: (name: string) => [`Retire ${name}?`, `将 ${name} 下线？`, `${name} stilllegen?`],
  retireText: [
    "Others take over its lines and readings. Then it leaves the cluster, and its machine is deleted for good.",
    "线路和读数先移交其他节点，然后该节点离开集群，其云主机被永久删除。",
    "Andere übernehmen Linien und Ablesungen. Dann verlässt der Knoten den Cluster, und seine Maschine wird endgültig gelöscht.",
  ],
  retireUnjoined: [
    "It has not joined the cluster: its server is deleted, and nothing else changes.",
    "该云主机尚未作为节点加入：只删除主机，其他不变。",
    "Sie ist dem Cluster nicht beigetreten: Ihr Server wird gelöscht, sonst ändert sich nichts.",
  ],
  retireAct: (name: string) => [`Retire ${name}`, `将 ${name} 下线`, `${name} stilllegen`],
  keepIt: ["Cancel", "保留", "Abbrechen"],
  readings: ["Readings to deliver first", "先行写入的读数", "Vorher abzuliefernde Ablesungen"],
  afterwards: ["After retirement", "下线之后", "Nach der Stilllegung"],
  tooFew: (min: number) => [
    `the minimum is ${number(min)}: another node will be launched`,
    `下限为 ${number(min)}：会再新增一台`,
    `das Minimum ist ${number(min)}: Ein anderer Knoten wird gestartet`,
  ],

  // how many there are, and why
  fleet: ["Autoscaling", "节点数量", "Autoskalierung"],
  grow: ["Scaling up", "需要增加一个节点", "Wird vergrößert"],
  shrink: ["Scaling down", "可以减少一个节点", "Wird verkleinert"],
  stay: ["No change", "节点数量保持不变", "Keine Änderung"],
  onlyByHand: ["Off: nodes are launched and retired manually.", "节点只由人工增减。", "Aus: Knoten werden von Hand gestartet und stillgelegt."],
  looksSoon: ["The leader has not queried the cloud yet.", "主节点尚未查看云平台。", "Der Leader hat die Cloud noch nicht abgefragt."],
  newRules: ["The new rules take effect in a moment.", "规则刚刚设置，主节点即将开始执行。", "Die neuen Regeln gelten gleich."],
  both: (what: string, why: string) => [`${what}: ${why}.`, `${what}：${why}。`, `${what}: ${why}.`],
  "below-min": ["the cluster is below the minimum", "少于规则的下限", "der Cluster liegt unter dem Minimum"],
  "above-max": ["the cluster is above the maximum", "多于规则的上限", "der Cluster liegt über dem Maximum"],
  busy: ["the load is above the target", "负载高于目标", "die Last liegt über dem Ziel"],
  "busy-at-max": [
    "the load is above the target, but the maximum is reached",
    "负载高于目标，但已达规则的上限",
    "die Last liegt über dem Ziel, aber das Maximum ist erreicht",
  ],
  idle: ["one node fewer can carry the load", "减少一个节点也能承担负载", "ein Knoten weniger trägt die Last"],
  "idle-at-min": [
    "one node fewer would be enough, but none can be retired",
    "减少一个也够用，但没有可下线的节点",
    "ein Knoten weniger würde reichen, aber keiner lässt sich stilllegen",
  ],
  fits: ["the load is within the target", "负载合适", "die Last liegt im Zielbereich"],
  changing: ["a machine is being launched or retired", "有云主机正在增减", "eine Maschine wird gerade gestartet oder stillgelegt"],
  unsettled: [
    "some lines have no node, so the load is not known",
    "部分线路没有节点，负载未知",
    "einige Linien haben keinen Knoten, daher ist die Last unbekannt",
  ],
  lasts: (span: string) => [
    `For ${span} so far. Scaling starts only if this persists.`,
    `已持续 ${span}。持续一段时间后才会增减云主机。`,
    `Dauer bisher: ${span}. Skaliert wird erst, wenn das anhält.`,
  ],
  away: [
    "The cloud is unreachable, so scaling is suspended. Polling continues.",
    "无法访问云平台，期间不增减云主机。抄表不受影响。",
    "Die Cloud ist nicht erreichbar, daher ruht die Skalierung. Die Abfrage läuft weiter.",
  ],
  nodes: ["Active nodes", "工作节点", "Aktive Knoten"],
  allowed: ["Allowed", "允许数量", "Erlaubt"],
  within: (min: number, max: number) => [
    `${number(min)} to ${number(max)}`,
    `${number(min)} 至 ${number(max)}`,
    `${number(min)} bis ${number(max)}`,
  ],
  load: ["Load", "负载", "Last"],
  target: ["Target", "目标负载", "Ziel"],
  busyLines: ["Concurrent lines", "同时通信的线路", "Gleichzeitige Linien"],
  of: (part: string, whole: number) => [`${part} of ${number(whole)}`, `${part} / ${number(whole)}`, `${part} von ${number(whole)}`],

  // whether the cloud has what new machines need
  check: ["Check the cloud", "检查云平台", "Cloud prüfen"],
  checkTitle: ["Can new machines be launched?", "能否新增云主机？", "Lassen sich neue Maschinen starten?"],
  checkRight: ["Yes. The cloud has everything that they need.", "可以，云平台已具备所需的一切。", "Ja. Die Cloud hat alles, was sie brauchen."],
  checkWrong: ["Not yet. Correct what is marked here.", "暂时不能，请更正以下标记的项目。", "Noch nicht. Korrigieren Sie, was hier markiert ist."],
  servers: ["Servers", "主机配额", "Server"],
  serversLeft: (n: string) => [`${n} more may be started`, `还可新增 ${n} 台`, `noch ${n} möglich`],
  noLimit: ["no limit", "不限", "unbegrenzt"],
  image: ["Image", "镜像", "Image"],
  flavor: ["Flavor", "规格", "Flavor"],
  network: ["Network", "网络", "Netzwerk"],
  zone: ["Zone", "可用区", "Zone"],
  "security-group": ["Security group", "安全组", "Sicherheitsgruppe"],
  "key-pair": ["Key pair", "密钥对", "Schlüsselpaar"],
  close: ["Close", "关闭", "Schließen"],

  // rules
  setRules: ["Set rules…", "设置规则…", "Regeln festlegen…"],
  changeRules: ["Change rules…", "更改规则…", "Regeln ändern…"],
  endRules: ["Turn off…", "停用规则…", "Ausschalten…"],
  rulesTitle: ["Scale the cluster automatically?", "自动增减节点？", "Cluster automatisch skalieren?"],
  rulesText: [
    "A node is added while the load is above the target, or when one is dead. A surplus node is drained and then retired.",
    "负载高于目标或有节点故障时自动新增；不再需要的节点先移交线路，再下线。",
    "Ein Knoten kommt hinzu, solange die Last über dem Ziel liegt oder wenn einer ausfällt. Ein überzähliger wird geräumt und dann stillgelegt.",
  ],
  min: ["Minimum nodes", "节点下限", "Knoten mindestens"],
  max: ["Maximum nodes", "节点上限", "Knoten höchstens"],
  targetLoad: ["Target load, %", "目标负载（%）", "Ziellast, %"],
  linesAtOnce: ["Concurrent lines per node", "每节点同时通信线路", "Gleichzeitige Linien je Knoten"],
  rulesAct: ["Set these rules", "应用规则", "Regeln festlegen"],
  leave: ["Cancel", "保持不变", "Abbrechen"],
  atOnce: ["Effect", "随后", "Wirkung"],
  comes: (n: number) => [
    `${counted(n, "node")} added now`,
    `立即新增 ${number(n)} 个节点`,
    `${counted(n, "Knoten kommt", "Knoten kommen")} jetzt hinzu`,
  ],
  goes: (n: number) => [
    `${counted(n, "node")} retired${n > 1 ? ", one at a time" : ""}`,
    `${n > 1 ? "逐个" : ""}下线 ${number(n)} 个节点`,
    `${counted(n, "Knoten wird", "Knoten werden nacheinander")} stillgelegt`,
  ],
  loadSays: ["depends on the load", "由负载决定", "hängt von der Last ab"],
  loadThen: ["Load with these settings", "按此计算的负载", "Last mit diesen Einstellungen"],
  endTitle: ["Turn off autoscaling?", "停用规则？", "Autoskalierung ausschalten?"],
  endText: [
    "All machines are kept. Nodes are then launched and retired only manually.",
    "现有云主机全部保留，此后只由人工增减。",
    "Alle Maschinen bleiben. Knoten werden dann nur noch von Hand gestartet und stillgelegt.",
  ],
  endAct: ["Turn off", "停用规则", "Ausschalten"],
  keepThem: ["Cancel", "继续使用", "Abbrechen"],

  // without a cloud
  noCloud: [
    <>
      hearth can also start nodes itself, on an OpenStack cloud: set <code class="mono">cloud</code> under Configuration.
    </>,
    <>
      hearth 也可以在 OpenStack 云平台上自动启动节点：在“配置”页中设置 <code class="mono">cloud</code>。
    </>,
    <>hearth kann Knoten auch selbst starten, in einer OpenStack-Cloud: Setzen Sie <code class="mono">cloud</code> unter „Konfiguration“.</>,
  ],
});
