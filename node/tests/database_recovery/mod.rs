//! A database that went back, and clocks that are wrong.
