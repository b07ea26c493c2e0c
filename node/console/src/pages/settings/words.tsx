import { counted } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  title: ["Settings", "设置", "Einstellungen"],
  answer: (name: string, role: string, area: string) => [
    `You are ${name}: ${role} for ${area || "everything"}`,
    `您是 ${name}：${role}，范围：${area || "全部"}`,
    `Sie sind ${name}: ${role} für ${area || "alles"}`,
  ],

  look: ["Language and theme", "语言与外观", "Sprache und Darstellung"],
  language: ["Language", "语言", "Sprache"],
  colours: ["Theme", "外观", "Darstellung"],
  light: ["Light", "浅色", "Hell"],
  dark: ["Dark", "深色", "Dunkel"],

  password: ["Your password", "您的密码", "Ihr Passwort"],
  present: ["Current password", "当前密码", "Aktuelles Passwort"],
  next: ["New password", "新密码", "Neues Passwort"],
  again: ["Repeat new password", "再次输入新密码", "Neues Passwort wiederholen"],
  differ: ["The two new passwords differ.", "两次输入的新密码不一致。", "Die beiden neuen Passwörter sind verschieden."],
  wrong: ["The current password is wrong.", "当前密码不正确。", "Das aktuelle Passwort ist falsch."],
  change: ["Change password", "更改密码", "Passwort ändern"],
  ends: ["You will be logged out everywhere, including here.", "您的全部登录都会结束，包括当前登录。", "Sie werden überall abgemeldet, auch hier."],
  noPassword: [
    "You have no password. An admin can set one.",
    "您没有密码，可由管理员设置。",
    "Sie haben kein Passwort. Ein Administrator kann eines setzen.",
  ],

  nodes: ["Nodes", "节点", "Knoten"],
  node: ["Node", "节点", "Knoten"],
  address: ["Address", "地址", "Adresse"],
  release: ["Version", "版本", "Version"],
  certificate: ["Certificate expires", "证书有效期", "Zertifikat gültig bis"],
  renewed: ["Each node renews its own certificate.", "各节点会自动续期自己的证书。", "Jeder Knoten erneuert sein Zertifikat selbst."],

  browserCertificate: ["Certificate for this browser", "浏览器证书", "Zertifikat für diesen Browser"],
  browserCertificateText: [
    "Import it as a certificate authority, and the browser stops warning. It is valid only for the nodes' present names and addresses.",
    "将其作为证书颁发机构导入后，浏览器不再警告。它仅对各节点当前的名称和地址有效。",
    "Importieren Sie es als Zertifizierungsstelle, dann warnt der Browser nicht mehr. Es gilt nur für die jetzigen Namen und Adressen der Knoten.",
  ],
  download: ["Download", "下载", "Herunterladen"],
  limitedTo: (names: string) => [`Limited to ${names}`, `仅限于 ${names}`, `Beschränkt auf ${names}`],
  authorities: ["Certificate authorities", "根证书", "Zertifizierungsstellen"],
  authoritiesText: [
    "They sign the nodes' certificates. Compare the fingerprint when you log in from a new machine.",
    "节点证书由其签发。在新机器上登录时，请核对指纹。",
    "Sie signieren die Zertifikate der Knoten. Vergleichen Sie den Fingerabdruck, wenn Sie sich von einem neuen Rechner anmelden.",
  ],
  signs: ["active", "当前签发", "aktiv"],
  old: ["old", "旧", "alt"],
  until: (at: string) => [`until ${at}`, `有效期至 ${at}`, `bis ${at}`],
  signed: (nodes: string) => [
    nodes ? `signed the certificates of ${nodes}` : "no node uses it any more",
    nodes ? `签发了 ${nodes} 的证书` : "已没有节点使用其证书",
    nodes ? `hat die Zertifikate von ${nodes} signiert` : "kein Knoten nutzt sie mehr",
  ],
  replace: ["Replace…", "更换…", "Ersetzen…"],
  replaceTitle: ["Replace the certificate authority?", "更换根证书？", "Zertifizierungsstelle ersetzen?"],
  replaceText: [
    "The cluster creates a new CA, and all running nodes get new certificates within seconds. Users must log in again, programs need the new authorities.pem, and join tokens stop working.",
    "集群将生成新的根证书，运行中的节点几秒内获得新证书。用户需重新登录，程序需要新的 authorities.pem，新节点的令牌失效。",
    "Der Cluster erstellt eine neue CA, und alle laufenden Knoten erhalten binnen Sekunden neue Zertifikate. Benutzer müssen sich neu anmelden, Programme brauchen die neue authorities.pem, und Beitrittstokens werden ungültig.",
  ],
  replaceAct: ["Replace", "更换", "Ersetzen"],
  removeOld: ["Remove old ones…", "删除旧的…", "Alte entfernen…"],
  removeOldTitle: (count: number) => [
    `Remove ${counted(count, "old certificate authority", "old certificate authorities")}?`,
    `删除 ${count} 个旧根证书？`,
    `${counted(count, "alte Zertifizierungsstelle", "alte Zertifizierungsstellen")} entfernen?`,
  ],
  removeOldText: [
    "Certificates that only they have signed are refused from then on.",
    "此后仅由其签发的证书将被拒绝。",
    "Zertifikate, die nur von ihnen signiert sind, werden dann abgelehnt.",
  ],
  removeOldAct: ["Remove", "删除", "Entfernen"],
  leave: ["Cancel", "保持不变", "Abbrechen"],
});
