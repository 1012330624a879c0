//! Request rates of accounts, for the operator.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{ListRatesResponse, ListedRate, SetRate};
use crate::state::member::Member;
use crate::tasks::hosting::services;
use access::NamedRate;
use node_records::records::command;
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Key, Refusal, Replica as _, Table, Timestamp, View, Writes, feature_level,
};

pub(super) fn rows() -> Key {
    Key::cluster(Table::QuotaLimits).text("rates")
}

/// The rates that operators have set, of all accounts.
fn own_rates(view: &dyn View) -> Vec<SetRate> {
    let decode = |(_, row): (_, Vec<u8>)| SetRate::decode(row.as_slice()).expect("a row of rates is one");
    state_machine::scan_all(view, rows().as_bytes()).into_iter().map(decode).collect()
}

impl Command for SetRate {
    const KIND: u32 = command::SET_RATE;
    const LEVEL: u32 = feature_level::RATES_OF_ACCOUNTS;
    type Reply = ();

    fn apply(self, _at: Timestamp, _view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let row = rows().text(&self.account).text(&self.name);
        match self.calls_per_second {
            // 0 restores the default.
            0 => writes.delete(row),
            _ => writes.put_message(row, &self),
        }
        Ok(writes.into())
    }
}

impl Member {
    /// The rates of an account, by name.
    pub(crate) async fn list_rates(&self, account: &AccountId) -> Result<ListRatesResponse, NodeError> {
        let mut own = own_rates(&*self.node.read().await.map_err(state_machine::ProposeError::from)?);
        own.retain(|own| own.account == account.as_str());
        let operations = services::rates_of_operations(&self.identity.region.parse().expect("a member has a Region"));

        let list = |(name, named): (&String, &NamedRate)| {
            let own = own.iter().find(|own| own.name == *name);
            let (calls, seconds) = own.map_or((named.rate.calls, named.rate.seconds), |own| (own.calls_per_second, 1));
            let operations = operations.iter().filter(|(_, of)| of == named).map(|(name, _)| (*name).to_owned());
            ListedRate { name: name.clone(), calls, seconds, own: own.is_some(), operations: operations.collect() }
        };
        Ok(ListRatesResponse { rates: self.rates.known().iter().map(list).collect(), enabled: self.rates.is_enabled() })
    }

    /// Sets one rate of an account, in calls per second. `None` restores the default.
    pub(crate) async fn set_rate(&self, account: &AccountId, name: &str, calls: Option<u64>) -> Result<(), NodeError> {
        if !self.rates.known().contains_key(name) {
            let operations =
                services::rates_of_operations(&self.identity.region.parse().expect("a member has a Region"));
            let shared = operations.iter().find(|(operation, of)| format!("{}:{operation}", of.service) == name);
            let advice = shared.map_or_else(
                || "`lockstep operator rate` lists them".to_owned(),
                |(_, of)| format!("that operation shares {}", of.name()),
            );
            return Err(NodeError::Refused(format!("there is no rate {name:?}: {advice}")));
        }
        if calls.is_some_and(|calls| !(1..=limits::CALLS_PER_SECOND_MAX).contains(&calls)) {
            return Err(NodeError::Refused(format!(
                "a rate is 1 to {} calls per second",
                limits::CALLS_PER_SECOND_MAX
            )));
        }

        self.propose(SetRate {
            account: account.to_string(),
            name: name.to_owned(),
            calls_per_second: calls.unwrap_or(0),
        })
        .await?;

        // A read barrier, so that this node has applied the command before it reads the rates.
        drop(self.node.read().await.map_err(state_machine::ProposeError::from)?);
        self.refresh_rates();
        Ok(())
    }

    /// Gives the limiter the number of nodes, and the rates that operators have set.
    pub(crate) fn refresh_rates(&self) {
        self.rates.share_among(self.node.members().len());
        let own = own_rates(&*self.node.local()).into_iter();
        self.rates
            .set_own_rates(own.filter_map(|own| Some((own.account.parse().ok()?, own.name, own.calls_per_second))));
    }
}
