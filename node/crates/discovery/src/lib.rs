//! Commissioning a line: which meters a scan has [`found`], and the [`advice`] where they do not answer. No I/O.
//!
//! The node, `hearth scan` and `hearth read` share both, so that they say the same.

pub mod advice;
pub mod found;
