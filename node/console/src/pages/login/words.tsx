import { words } from "../../language/words";

export const w = words({
  title: ["Log in", "登录", "Anmelden"],
  user: ["User name", "用户名", "Benutzername"],
  password: ["Password", "密码", "Passwort"],
  logIn: ["Log in", "登录", "Anmelden"],
  company: ["Log in with single sign-on", "使用公司账户登录", "Mit Single Sign-on anmelden"],
  in: ["", "", ""],
  wrong: ["Wrong user name or password.", "用户名或密码错误。", "Benutzername oder Passwort ist falsch."],
  wait: [
    "Too many wrong passwords. Wait a minute, then try again.",
    "密码错误次数过多，请一分钟后再试。",
    "Zu viele falsche Passwörter. Versuchen Sie es in einer Minute erneut.",
  ],
  away: [
    "This node cannot check a password now. Try again, or open the console of another node.",
    "该节点暂时无法验证密码。请重试，或打开其他节点的控制台。",
    "Dieser Knoten kann gerade kein Passwort prüfen. Versuchen Sie es erneut, oder öffnen Sie die Konsole eines anderen Knotens.",
  ],
  forgotten: [
    "Forgot your password? Ask an administrator to reset it. For admin, run “hearth up” on the server: it prints a link.",
    "忘记密码？请联系集群管理员重新设置。admin 可在服务器上运行“hearth up”获取链接。",
    "Passwort vergessen? Ein Administrator kann es zurücksetzen. Für admin gibt „hearth up“ auf dem Server einen Link aus.",
  ],

  choose: ["Choose a password", "设置密码", "Passwort wählen"],
  chooseText: (user: string) => [
    `This link works once. From then on, log in as ${user} with this password.`,
    `此链接只能使用一次。以后请用 ${user} 和此密码登录。`,
    `Dieser Link gilt einmal. Danach melden Sie sich als ${user} mit diesem Passwort an.`,
  ],
  newPassword: ["New password", "新密码", "Neues Passwort"],
  again: ["Repeat new password", "再次输入新密码", "Neues Passwort wiederholen"],
  saveAndLogIn: ["Save and log in", "保存并登录", "Speichern und anmelden"],
  havePassword: ["I have a password", "我已有密码", "Ich habe ein Passwort"],
  differ: ["The two passwords differ.", "两次输入的密码不一致。", "Die beiden Passwörter sind verschieden."],
  tooShort: (least: number) => [
    `A password needs at least ${least} characters.`,
    `密码至少需要 ${least} 个字符。`,
    `Ein Passwort braucht mindestens ${least} Zeichen.`,
  ],
  linkEnded: [
    "This link has been used or has expired. For a new one, run “hearth up” again while hearth runs.",
    "该链接已使用或已过期。请在 hearth 运行时再次执行“hearth up”获取新链接。",
    "Dieser Link wurde schon benutzt oder ist abgelaufen. Führen Sie für einen neuen „hearth up“ noch einmal aus, während hearth läuft.",
  ],
});
