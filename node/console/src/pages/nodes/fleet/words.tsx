import { counted, number } from "../../../format/number";
import { words } from "../../../language/words";

export const w = words({
  // machines
  machines: ["Cloud machines", "云主机"],
  noMachines: [
    "None. Launched machines appear here, and among the nodes once they have joined.",
    "暂无。新增的云主机显示在这里，加入集群后也列在节点中。",
  ],
  machine: ["Machine", "云主机"],
  phase: ["Phase", "阶段"],
  since: ["Launched", "新增时间"],
  by: (name: string) => [`by ${name}`, `由 ${name}`],
  byRules: ["by autoscaling", "按规则"],
  actions: ["Actions", "操作"],
  failures: (servers: number) => [`${counted(servers, "server")} failed so far`, `已有 ${number(servers)} 台主机未能投入使用`],
  sinceThen: (at: string) => [`since ${at}`, `始于 ${at}`],

  // phases, as on the command line, and what happens in them
  wanted: ["wanted", "待创建"],
  building: ["building", "创建中"],
  booting: ["booting", "启动中"],
  running: ["running", "运行中"],
  draining: ["draining", "移交中"],
  stopping: ["stopping", "停机中"],
  deleting: ["deleting", "删除中"],
  unknown: ["unknown", "未知"],
  dead: ["node dead", "节点已停止"],
  wantedText: ["Requesting a server", "正在向云平台申请主机"],
  buildingText: ["Building the server", "云平台正在创建主机"],
  bootingText: ["Booting and joining the cluster", "主机正在启动，节点随后加入"],
  runningText: ["Its node is in the cluster", "节点已加入集群"],
  drainingText: ["Handing over lines and readings", "正在将线路和读数移交其他节点"],
  stoppingText: ["Stopping the node", "节点正在停机"],
  deletingText: ["Deleting the server", "正在删除主机"],
  deadText: ["Its server runs, but its node is not responding", "主机仍在运行，但节点没有响应"],
  unknownText: ["The leader cannot get its state from the cloud", "主节点暂时无法从云平台得知"],

  // launching
  launch: ["Launch…", "新增云主机…"],
  launchTitle: ["Launch nodes on the cloud?", "新增云主机？"],
  launchText: [
    "Each node gets its own machine, joins automatically and takes over some lines.",
    "每个节点使用一台新的云主机，并自动加入集群，随后线路会自动分配给它。",
  ],
  howMany: ["Count", "数量"],
  launchAct: (n: number) => [`Launch ${counted(n, "node")}`, `新增 ${number(n)} 台`],
  launchNone: ["Cancel", "不新增"],
  fromTo: (from: number, to: number) => [`${number(from)} → ${number(to)}`, `${number(from)} → ${number(to)}`],
  theRulesSay: ["Autoscaling", "规则"],
  tooMany: (max: number) => [`the maximum is ${number(max)}: excess nodes will be retired`, `上限为 ${number(max)}：超出的会再次下线`],

  // retiring
  retire: ["Retire…", "下线…"],
  retireTitle: (name: string) => [`Retire ${name}?`, `将 ${name} 下线？`],
  retireText: [
    "Others take over its lines and readings. Then it leaves the cluster, and its machine is deleted for good.",
    "线路和读数先移交其他节点，然后该节点离开集群，其云主机被永久删除。",
  ],
  retireUnjoined: ["It has not joined the cluster: its server is deleted, and nothing else changes.", "该云主机尚未作为节点加入：只删除主机，其他不变。"],
  retireAct: (name: string) => [`Retire ${name}`, `将 ${name} 下线`],
  keepIt: ["Cancel", "保留"],
  readings: ["Readings to deliver first", "先行写入的读数"],
  afterwards: ["After retirement", "下线之后"],
  tooFew: (min: number) => [`the minimum is ${number(min)}: another node will be launched`, `下限为 ${number(min)}：会再新增一台`],

  // how many there are, and why
  fleet: ["Autoscaling", "节点数量"],
  grow: ["Scaling up", "需要增加一个节点"],
  shrink: ["Scaling down", "可以减少一个节点"],
  stay: ["No change", "节点数量保持不变"],
  onlyByHand: ["Off: nodes are launched and retired manually.", "节点只由人工增减。"],
  looksSoon: ["The leader has not queried the cloud yet.", "主节点尚未查看云平台。"],
  newRules: ["The new rules take effect in a moment.", "规则刚刚设置，主节点即将开始执行。"],
  both: (what: string, why: string) => [`${what}: ${why}.`, `${what}：${why}。`],
  "below-min": ["the cluster is below the minimum", "少于规则的下限"],
  "above-max": ["the cluster is above the maximum", "多于规则的上限"],
  busy: ["the load is above the target", "负载高于目标"],
  "busy-at-max": ["the load is above the target, but the maximum is reached", "负载高于目标，但已达规则的上限"],
  idle: ["one node fewer can carry the load", "减少一个节点也能承担负载"],
  "idle-at-min": ["one node fewer would be enough, but none can be retired", "减少一个也够用，但没有可下线的节点"],
  fits: ["the load is within the target", "负载合适"],
  changing: ["a machine is being launched or retired", "有云主机正在增减"],
  unsettled: ["some lines have no node, so the load is not known", "部分线路没有节点，负载未知"],
  lasts: (span: string) => [
    `For ${span} so far. Scaling starts only if this persists.`,
    `已持续 ${span}。持续一段时间后才会增减云主机。`,
  ],
  away: ["The cloud is unreachable, so scaling is suspended. Polling continues.", "无法访问云平台，期间不增减云主机。抄表不受影响。"],
  nodes: ["Active nodes", "工作节点"],
  allowed: ["Allowed", "允许数量"],
  within: (min: number, max: number) => [`${number(min)} to ${number(max)}`, `${number(min)} 至 ${number(max)}`],
  load: ["Load", "负载"],
  target: ["Target", "目标负载"],
  busyLines: ["Concurrent lines", "同时通信的线路"],
  of: (part: string, whole: number) => [`${part} of ${number(whole)}`, `${part} / ${number(whole)}`],

  // whether the cloud has what new machines need
  check: ["Check the cloud", "检查云平台"],
  checkTitle: ["Can new machines be launched?", "能否新增云主机？"],
  checkRight: ["Yes. The cloud has everything that they need.", "可以，云平台已具备所需的一切。"],
  checkWrong: ["Not yet. Correct what is marked here.", "暂时不能，请更正以下标记的项目。"],
  servers: ["Servers", "主机配额"],
  serversLeft: (n: string) => [`${n} more may be started`, `还可新增 ${n} 台`],
  noLimit: ["no limit", "不限"],
  image: ["Image", "镜像"],
  flavor: ["Flavor", "规格"],
  network: ["Network", "网络"],
  zone: ["Zone", "可用区"],
  "security-group": ["Security group", "安全组"],
  "key-pair": ["Key pair", "密钥对"],
  close: ["Close", "关闭"],

  // rules
  setRules: ["Set rules…", "设置规则…"],
  changeRules: ["Change rules…", "更改规则…"],
  endRules: ["Turn off…", "停用规则…"],
  rulesTitle: ["Scale the cluster automatically?", "自动增减节点？"],
  rulesText: [
    "A node is added while the load is above the target, or when one is dead. A surplus node is drained and then retired.",
    "负载高于目标或有节点故障时自动新增；不再需要的节点先移交线路，再下线。",
  ],
  min: ["Minimum nodes", "节点下限"],
  max: ["Maximum nodes", "节点上限"],
  targetLoad: ["Target load, %", "目标负载（%）"],
  linesAtOnce: ["Concurrent lines per node", "每节点同时通信线路"],
  rulesAct: ["Set these rules", "应用规则"],
  leave: ["Cancel", "保持不变"],
  atOnce: ["Effect", "随后"],
  comes: (n: number) => [`${counted(n, "node")} added now`, `立即新增 ${number(n)} 个节点`],
  goes: (n: number) => [`${counted(n, "node")} retired${n > 1 ? ", one at a time" : ""}`, `${n > 1 ? "逐个" : ""}下线 ${number(n)} 个节点`],
  loadSays: ["depends on the load", "由负载决定"],
  loadThen: ["Load with these settings", "按此计算的负载"],
  endTitle: ["Turn off autoscaling?", "停用规则？"],
  endText: ["All machines are kept. Nodes are then launched and retired only manually.", "现有云主机全部保留，此后只由人工增减。"],
  endAct: ["Turn off", "停用规则"],
  keepThem: ["Cancel", "继续使用"],

  // without a cloud
  noCloud: [
    <>
      hearth can also start nodes itself, on an OpenStack cloud: set <code class="mono">[cloud]</code> on every node.
    </>,
    <>
      hearth 也可以在 OpenStack 云平台上自动启动节点：在每个节点的配置中设置 <code class="mono">[cloud]</code>。
    </>,
  ],
});
