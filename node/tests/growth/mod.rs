//! A plant with a built-in database is backed up, restored and moved to a server. Faults in a move are a scenario of `chaos`.

mod backup;
mod moving;
mod plant;
