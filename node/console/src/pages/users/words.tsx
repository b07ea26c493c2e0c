import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Users and tokens", "用户与令牌"],
  answer: (users: number, admins: number) => [
    `${counted(users, "user")}, among them ${counted(admins, "admin")}`,
    `${number(users)} 个用户，其中管理员 ${number(admins)} 个`,
  ],
  add: ["Add a user", "添加用户"],
  noRight: ["Only admins can view users", "只有管理员可以查看用户"],
  noRightText: ["Your own password, tokens and logins are in the settings.", "您自己的密码、令牌和登录在“设置”中。"],
  settings: ["Go to the settings", "前往设置"],

  user: ["User", "用户"],
  role: ["Role", "角色"],
  area: ["Area", "区域"],
  everything: ["everything", "全部"],
  password: ["Password", "密码"],
  yes: ["yes", "有"],
  no: ["none: needs a token", "无，需使用令牌"],
  tokens: ["Tokens", "令牌"],
  since: ["Created", "创建于"],
  you: ["you", "本人"],
  back: ["All users", "全部用户"],
  newNodes: ["Join tokens are created on the Nodes page.", "新节点的令牌在添加节点时创建。"],

  edit: ["Change…", "更改…"],
  editTitle: (name: string) => [`Change ${name}`, `更改 ${name}`],
  save: ["Save", "保存"],
  leave: ["Cancel", "不做更改"],
  name: ["Name", "名称"],
  viewer: ["viewer: sees everything, changes nothing", "查看员：可查看，不能更改"],
  operator: ["operator: also sends commands, traces lines", "操作员：还可下发指令、监听线路"],
  engineer: ["engineer: also changes lines, meters and schedules", "工程师：还可更改线路、热表和计划"],
  admin: ["admin: also changes the cluster and its users", "管理员：还可更改集群和用户"],
  areaHint: ["Only these lines and meters; empty: all", "仅限这些线路和热表；留空表示全部"],
  areaEmpty: ["No meters in this area yet", "此区域内还没有热表"],
  newPassword: ["New password; empty: unchanged", "新密码；留空则不变"],
  firstPassword: ["Password; empty for a program, which needs a token", "密码；程序使用令牌，可留空"],
  ends: ["A new password ends all logins of this user.", "设置新密码会结束该用户的全部登录。"],
  suggest: ["Generate", "生成"],
  taken: ["A user with this name already exists.", "已有同名用户。"],

  remove: ["Remove…", "删除…"],
  removeTitle: (name: string) => [`Remove ${name}?`, `删除 ${name}？`],
  removeText: ["All their tokens and logins are revoked. The audit log is kept.", "全部令牌和登录同时失效。审计日志会保留。"],
  removeAct: (name: string) => [`Remove ${name}`, `删除 ${name}`],
});
