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
    "Forgot your password? Ask an administrator to reset it.",
    "忘记密码？请联系集群管理员重新设置。",
    "Passwort vergessen? Ein Administrator kann es zurücksetzen.",
  ],
});
