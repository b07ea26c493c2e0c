//! Where the built-in database is: a MariaDB server that the node runs in its data directory (docs/operate/database.md).

use std::path::PathBuf;

use super::{Config, WrongSetting};

/// In the data directory.
const FOLDER: &str = "database";
/// In that folder.
pub const SOCKET: &str = "mariadb.sock";
/// The name of the database, and of its account.
pub const DATABASE: &str = "hearth";
/// The host in its URL. Nothing looks it up: the URL has a socket.
pub const HOST: &str = "built-in";

impl Config {
    /// The folder of the built-in database, whether or not it is used.
    pub fn builtin_dir(&self) -> PathBuf {
        self.node.data_dir.join(FOLDER)
    }

    /// Its URL, as in `mysql.endpoints`.
    pub fn builtin_url(&self) -> String {
        let socket = self.builtin_dir().join(SOCKET);
        let socket: String = url::form_urlencoded::byte_serialize(socket.as_os_str().as_encoded_bytes()).collect();
        format!("mysql://{DATABASE}@{HOST}/{DATABASE}?socket={socket}")
    }

    /// Makes the built-in database the one endpoint, if the file chooses it.
    pub(super) fn use_builtin(&mut self) -> Result<(), WrongSetting> {
        if !self.mysql.builtin {
            return Ok(());
        }
        if !self.mysql.endpoints.is_empty() {
            let remedy = "excludes mysql.endpoints: remove that, and use `hearth database move URL` to carry the data to a server";
            return Err(WrongSetting::new("mysql.builtin", true, remedy));
        }
        self.mysql.endpoints = vec![self.builtin_url()];
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_url_has_the_socket_whatever_its_folder_is_called() {
        let mut config = Config::default();
        (config.node.data_dir, config.mysql.builtin) = ("/a b+c&d=e#f?g%41@热".into(), true);
        config.use_builtin().expect("it has no other database");
        let opts = mysql_async::Opts::from_url(&config.mysql.endpoints.concat()).expect("valid");
        assert_eq!(opts.socket(), Some("/a b+c&d=e#f?g%41@热/database/mariadb.sock"));
        assert_eq!(config.use_builtin().expect_err("it has an endpoint").key, "mysql.builtin");
    }
}
