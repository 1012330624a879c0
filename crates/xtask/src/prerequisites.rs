//! What each suite of tests needs besides its own binary. A run builds and fetches only what its tests need.

use crate::builds::Build;
use crate::debian_tools::{self, MANUAL, NETWORKS, SERVERS};
use crate::environment::note;
use crate::nextest::Test;
use crate::{browser, client_packages, clients, databases, deploy_tools, python, real_servers, sdks, softhsm};
use anyhow::Result;
use std::collections::BTreeSet;
use std::process::Command;

/// Something that tests need.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Prerequisite {
    /// `lockstep`.
    Program,
    /// `lockstep-faulty`, and `xtask` for the tests of packages.
    OtherPrograms,
    /// `simulate`.
    Simulator,
    /// Python with AWS's SDK and CLI.
    Python,
    /// Programs that create networks.
    Networks,
    /// SoftHSM.
    SecurityModule,
    /// Programs that read the files of `deploy`.
    DeployTools,
    /// Node with AWS's SDK, and the programs of the manual's commands.
    Scripts,
    /// Debian's clients, and the large packages of Python.
    Clients,
    /// AWS's SDKs for Go, Java and Ruby.
    Sdks,
    /// Proxies and an ACME server.
    Servers,
    /// Chromium.
    Browser,
    /// Debian's databases.
    Databases,
    /// Servers from conda-forge.
    RealServers,
    /// Our packages for other languages.
    ClientPackages,
}

use Prerequisite::*;

impl Prerequisite {
    /// The downloads for the tests that CI always runs.
    pub const SMALL_DOWNLOADS: [Self; 4] = [Python, Networks, SecurityModule, Scripts];
    /// The other downloads, except `Clients`: it adds packages to the Python of the first tier, which must pass without them.
    pub const LARGE_DOWNLOADS: [Self; 7] =
        [DeployTools, Servers, Sdks, Browser, Databases, RealServers, ClientPackages];

    /// Returns what a test needs.
    pub fn of(test: &Test) -> BTreeSet<Self> {
        let further = if test.is_of_first_tier { &[] } else { Self::of_second_tier(test) };
        Self::of_first_tier(&test.suite).iter().chain(further).copied().collect()
    }

    /// Returns what the tests of the first tier need in a suite.
    fn of_first_tier(suite: &str) -> &'static [Self] {
        match suite {
            "tests::conformance" | "tests::cluster" => &[Program, Python],
            _ if suite.starts_with("tests::") => &[Program],
            _ => &[],
        }
    }

    /// Returns what another test of the suite needs besides that.
    fn of_second_tier(test: &Test) -> &'static [Self] {
        match test.suite.as_str() {
            "keystore" => &[SecurityModule],
            "simulation::simulate" => &[Simulator],
            "tests" | "tests::chaos" => &[Networks],
            "tests::cluster" => &[Networks, SecurityModule],
            "tests::faulty" if test.name.starts_with("forks::") => &[OtherPrograms, Networks],
            "tests::faulty" => &[OtherPrograms, Networks, Scripts, Clients],
            "tests::deploy" => &[OtherPrograms, Networks, DeployTools, Scripts, Clients],
            "tests::incidents" => &[Python, Networks, SecurityModule, Servers],
            "tests::conformance" if test.name.starts_with("programs::") => {
                &[Networks, SecurityModule, DeployTools, Scripts, Clients, Sdks, Servers, Browser, Databases]
            }
            "tests::conformance" => &[Networks, SecurityModule, Scripts],
            "tests::interop" => {
                &[Networks, DeployTools, Scripts, Clients, Sdks, Servers, Databases, RealServers, ClientPackages]
            }
            _ => &[],
        }
    }

    /// Fetches programs ahead of time. After a failure, [`Self::provide`] tries again.
    pub fn prefetch(programs: impl IntoIterator<Item = Self>) {
        for needed in programs {
            // The command never runs. It only takes the variables, which are not needed yet.
            if let Err(cause) = needed.provide(&mut Command::new("true")) {
                note(&format!("failed to fetch {needed:?}: {cause:#}"));
            }
        }
    }

    /// Builds or fetches it, and names it in the variables of `tests`.
    pub fn provide(self, tests: &mut Command) -> Result<()> {
        self.provide_from(Build::Test, tests)
    }

    /// Like [`Self::provide`], with our own programs from this build.
    pub fn provide_from(self, build: Build, tests: &mut Command) -> Result<()> {
        match self {
            Program => return build.compile(&["lockstep"]),
            OtherPrograms => return build.compile(&["lockstep-faulty", "xtask"]),
            Simulator => return build.compile(&["simulate"]),
            Python => tests.env(python::VARIABLE, python::with_aws_clients()?),
            Networks => tests.envs(debian_tools::fetch(NETWORKS)?),
            SecurityModule => tests.envs(softhsm::fetch()?),
            DeployTools => tests.envs(deploy_tools::fetch()?),
            Scripts => tests.envs(clients::javascript_sdk()?).envs(debian_tools::fetch(MANUAL)?),
            Clients => tests.env(python::VARIABLE, python::with_all_clients()?).envs(clients::fetch()?),
            Sdks => tests.envs(sdks::fetch()?),
            Servers => tests.envs(debian_tools::fetch(SERVERS)?),
            Browser => tests.envs(browser::fetch()?),
            Databases => tests.envs(databases::fetch()?),
            RealServers => tests.envs(real_servers::fetch()?),
            ClientPackages => tests.env("LOCKSTEP_TEST_CLIENTS", client_packages::install()?),
        };
        Ok(())
    }
}
