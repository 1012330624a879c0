//! Decisions about members, keyrings and sites, without I/O.
