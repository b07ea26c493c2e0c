//! Passwords: checked at a login, and hashed.

use std::net::IpAddr;

use argon2::{Argon2, PasswordHash, PasswordHasher as _, PasswordVerifier as _};
use message_codes::coded;
use plant_state::access::{Secret, User};
use tonic::Status;

use crate::{Admin, run_blocking};

/// Longer passwords are refused before they are hashed.
const PASSWORD_MAX: usize = 1_000;

impl Admin {
    /// Whether the user has this password. A wrong one counts also when its request is given up meanwhile: otherwise somebody could
    /// keep a node busy with passwords, and never have to wait.
    pub(super) async fn check_password(
        &self,
        name: &str,
        password: String,
        address: Option<IpAddr>,
    ) -> Result<bool, Status> {
        let turn = self.logins.begin(name, address).await?;
        let (admin, name) = (self.clone(), name.to_owned());
        let checked = tokio::spawn(async move {
            let _turn = turn;
            let is_right = is_password(admin.state().access.users.get(&name), password).await?;
            if is_right {
                admin.logins.succeeded(&name, address);
            } else {
                admin.password_refused(&name, address);
            }
            Ok(is_right)
        });
        checked.await.map_err(|error| Status::internal(format!("the password was not checked: {error}")))?
    }

    fn password_refused(&self, name: &str, address: Option<IpAddr>) {
        self.logins.failed(name, address);
        self.metrics.login_refused();
        tracing::warn!(user = name, ?address, "a login was refused: user or password is wrong");
        self.cluster.refusals().note(
            &self.caller,
            &coded!(act::LoginTried { user: name }),
            &coded!(error::PasswordWrong),
        );
    }

    pub(super) async fn hash(&self, password: String) -> Result<Secret, Status> {
        let (least, length) = (self.config.access.password_length, password.chars().count());
        if length < least || password.len() > PASSWORD_MAX {
            return Err(coded!(error::PasswordLengthWrong { length, least, most: PASSWORD_MAX }).invalid_argument());
        }
        run_blocking(move || {
            let hash = Argon2::default().hash_password(password.as_bytes());
            hash.map(|hash| Secret(hash.to_string())).map_err(|error| Status::internal(error.to_string()))
        })
        .await
    }
}

/// Takes the same time whether the user exists or not.
async fn is_password(user: Option<&User>, password: String) -> Result<bool, Status> {
    /// Of a password that nobody has.
    const NOBODY: &str =
        "$argon2id$v=19$m=19456,t=2,p=1$bm9ib2R5IGhhcyBpdA$7mfgWJzL1Yb7jE1nUGHkyzBQxFXV2UsvOOX0s6IQkfk";
    let hash = user.map(|user| user.password.0.clone()).filter(|hash| !hash.is_empty());
    if password.len() > PASSWORD_MAX {
        return Ok(false);
    }
    run_blocking(move || {
        let text = hash.as_deref().unwrap_or(NOBODY);
        let known = PasswordHash::new(text).map_err(|error| Status::internal(error.to_string()))?;
        let is_right = Argon2::default().verify_password(password.as_bytes(), &known).is_ok();
        Ok(is_right && hash.is_some())
    })
    .await
}

#[cfg(test)]
mod tests {
    use base::clock::cluster_now;
    use plant_state::access::Role;

    use super::*;

    #[tokio::test]
    async fn a_user_without_a_password_and_one_who_does_not_exist_cannot_log_in_with_any() {
        let role = Role::Admin;
        let user = User { role, area: None, password: Secret::default(), created_at: cluster_now() };
        for password in ["", "nobody", "nobody has it"] {
            assert!(!is_password(None, password.to_owned()).await.expect("an answer"));
            assert!(!is_password(Some(&user), password.to_owned()).await.expect("an answer"));
        }
    }
}
