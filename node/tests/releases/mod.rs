//! What earlier releases wrote and offered.
