import { counted } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Settings", "设置"],
  answer: (name: string, role: string, area: string) => [
    `You are ${name}: ${role} for ${area || "everything"}`,
    `您是 ${name}：${role}，范围：${area || "全部"}`,
  ],

  look: ["Language and theme", "语言与外观"],
  language: ["Language", "语言"],
  colours: ["Theme", "外观"],
  light: ["Light", "浅色"],
  dark: ["Dark", "深色"],

  password: ["Your password", "您的密码"],
  present: ["Current password", "当前密码"],
  next: ["New password", "新密码"],
  again: ["Repeat new password", "再次输入新密码"],
  differ: ["The two new passwords differ.", "两次输入的新密码不一致。"],
  wrong: ["The current password is wrong.", "当前密码不正确。"],
  change: ["Change password", "更改密码"],
  ends: ["You will be logged out everywhere, including here.", "您的全部登录都会结束，包括当前登录。"],
  noPassword: ["You have no password. An admin can set one.", "您没有密码，可由管理员设置。"],

  nodes: ["Nodes", "节点"],
  node: ["Node", "节点"],
  address: ["Address", "地址"],
  release: ["Version", "版本"],
  certificate: ["Certificate expires", "证书有效期"],
  renewed: ["Each node renews its own certificate.", "各节点会自动续期自己的证书。"],

  authorities: ["Certificate authorities", "根证书"],
  authoritiesText: [
    "They sign the nodes' certificates. Compare the fingerprint when you log in from a new machine.",
    "节点证书由其签发。在新机器上登录时，请核对指纹。",
  ],
  signs: ["active", "当前签发"],
  old: ["old", "旧"],
  until: (at: string) => [`until ${at}`, `有效期至 ${at}`],
  signed: (nodes: string) => [nodes ? `signed the certificates of ${nodes}` : "no node uses it any more", nodes ? `签发了 ${nodes} 的证书` : "已没有节点使用其证书"],
  replace: ["Replace…", "更换…"],
  replaceTitle: ["Replace the certificate authority?", "更换根证书？"],
  replaceText: [
    "The cluster creates a new CA, and all running nodes get new certificates within seconds. Users must log in again, programs need the new authorities.pem, and join tokens stop working.",
    "集群将生成新的根证书，运行中的节点几秒内获得新证书。用户需重新登录，程序需要新的 authorities.pem，新节点的令牌失效。",
  ],
  replaceAct: ["Replace", "更换"],
  removeOld: ["Remove old ones…", "删除旧的…"],
  removeOldTitle: (count: number) => [`Remove ${counted(count, "old certificate authority", "old certificate authorities")}?`, `删除 ${count} 个旧根证书？`],
  removeOldText: ["Certificates that only they have signed are refused from then on.", "此后仅由其签发的证书将被拒绝。"],
  removeOldAct: ["Remove", "删除"],
  leave: ["Cancel", "保持不变"],
});
