//! Passwords in `mysql://user:password@host/database` may be written as they are, with `#`, `@`, `/` and `?`.

use url::Url;

/// Reads one that a person has typed. The error does not repeat it: in a wrong URL nobody can tell where the password is.
pub fn database_url(text: &str) -> Result<Url, String> {
    let is_whole = |url: &Url| url.scheme() == "mysql" && url.has_host() && url.path().len() > 1;
    let url = Url::parse(&with_encoded_login(text)).ok().filter(is_whole);
    url.ok_or_else(|| "the URL of a database is mysql://USER@HOST:PORT/DATABASE".to_owned())
}

/// The URL with those characters of its login percent-encoded. One that is right already stays as it is, and so does every `%`.
pub(super) fn with_encoded_login(text: &str) -> String {
    let is_sound = Url::parse(text).is_ok_and(|url| {
        let has_options =
            url.query().is_none_or(|query| query.split('@').next().is_some_and(|begin| begin.contains('=')));
        url.fragment().is_none() && url.path().len() > 1 && !url.path().contains('@') && has_options
    });
    let parts = text.split_once("://").and_then(|(scheme, rest)| Some((scheme, rest.rsplit_once('@')?)));
    let Some((scheme, (login, address))) = parts.filter(|_| !is_sound) else { return text.to_owned() };
    let encoded = |c: char| if "#@/?\\[] \"".contains(c) { format!("%{:02X}", u32::from(c)) } else { c.to_string() };
    format!("{scheme}://{}@{address}", login.chars().map(encoded).collect::<String>())
}

#[cfg(test)]
mod tests {
    use mysql_async::Opts;

    use super::*;

    #[test]
    fn a_password_is_read_as_it_is_written() {
        let passwords = [
            "se#c@t", "a@b@c", "12#34", "p/w?x", "@x/y", "p@x/y?z", "a b\"c", "a:b", "100%", "[x]\\", "密码", "#",
            "3306/x",
        ];
        for password in passwords {
            let url = with_encoded_login(&format!("mysql://me:{password}@db:3307/heat?compression=fast"));
            let opts = Opts::from_url(&url).expect(password);
            assert_eq!((opts.user(), opts.pass()), (Some("me"), Some(password)));
            assert_eq!((opts.ip_or_hostname(), opts.tcp_port(), opts.db_name()), ("db", 3307, Some("heat")));
        }
    }

    #[test]
    fn a_url_that_is_right_stays() {
        for url in
            ["mysql://me:se%23c%40t@db/heat", "mysql://me@db/heat?socket=/run/a@b/sock", "mysql://db/heat", "nonsense"]
        {
            assert_eq!(with_encoded_login(url), url);
        }
    }
}
