//! The intrinsic functions that compute a value from all of their arguments, those of conditions and rules included.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/intrinsic-function-reference.html>

use crate::Problem;
use crate::budget::Budget;
use crate::limits::CIDR_BLOCKS_MAX;
use crate::property::{any_number, json};
use crate::value::Value;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use ipnet::IpNet;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// A function.
pub(crate) struct Function {
    pub(crate) name: &'static str,
    /// How many arguments its list has. `None` if it has one argument, without a list.
    pub(crate) counts: Option<RangeInclusive<usize>>,
    /// The arguments, for errors.
    pub(crate) expected: &'static str,
    pub(crate) takes_conditions: bool,
    pub(crate) run: Run,
}

type Run = fn(&mut Arguments<'_>) -> Result<Value, Problem>;

/// The evaluated arguments of a call, and its surroundings.
pub(crate) struct Arguments<'a> {
    pub(crate) values: std::vec::IntoIter<Value>,
    pub(crate) region: &'a str,
    pub(crate) budget: &'a Budget,
}

pub(crate) const JOIN: &str = "Fn::Join";

static FUNCTIONS: [Function; 15] = [
    single("Fn::Base64", |call| Ok(Value::text(BASE64.encode(call.text()?)))),
    single("Fn::GetAZs", zones),
    single("Fn::Length", |call| Ok(Value::plain(call.next().into_list()?.len()))),
    single("Fn::ToJsonString", |call| Ok(Value::text(json(call.next(), any_number).to_string()))),
    listed("Fn::Cidr", 3..=3, "a block, a count and a number of bits", subnets),
    listed(JOIN, 2..=2, "a delimiter and a list", join),
    listed("Fn::Select", 2..=2, "an index and a list", select),
    listed("Fn::Split", 2..=2, "a delimiter and a text", split),
    listed("Fn::Equals", 2..=2, "two values", |call| Ok(Value::plain(call.next().equals(&call.next())))),
    logical("Fn::And", 1..=10, "at most ten conditions", |call| Ok(Value::plain(!call.flags()?.contains(&false)))),
    logical("Fn::Or", 1..=10, "at most ten conditions", |call| Ok(Value::plain(call.flags()?.contains(&true)))),
    logical("Fn::Not", 1..=1, "one condition", |call| Ok(Value::plain(!call.next().into_flag()?))),
    listed("Fn::Contains", 2..=2, "a list and a text", |call| Ok(Value::plain(call.texts()?.contains(&call.text()?)))),
    listed("Fn::EachMemberEquals", 2..=2, "a list and a text", |call| {
        let members = call.texts()?;
        let text = call.text()?;
        Ok(Value::plain(members.iter().all(|member| *member == text)))
    }),
    listed("Fn::EachMemberIn", 2..=2, "two lists", |call| {
        let members = call.texts()?;
        let allowed = BTreeSet::from_iter(call.texts()?);
        Ok(Value::plain(members.iter().all(|member| allowed.contains(member))))
    }),
];

const fn single(name: &'static str, run: Run) -> Function {
    Function { name, counts: None, expected: "", takes_conditions: false, run }
}

const fn listed(name: &'static str, counts: RangeInclusive<usize>, expected: &'static str, run: Run) -> Function {
    Function { name, counts: Some(counts), expected, takes_conditions: false, run }
}

const fn logical(name: &'static str, counts: RangeInclusive<usize>, expected: &'static str, run: Run) -> Function {
    Function { name, counts: Some(counts), expected, takes_conditions: true, run }
}

impl Function {
    pub(crate) fn find(name: &str) -> Option<&'static Self> {
        FUNCTIONS.iter().find(|function| function.name == name)
    }
}

impl Arguments<'_> {
    fn next(&mut self) -> Value {
        self.values.next().expect("the parser has counted the arguments")
    }

    fn text(&mut self) -> Result<String, Problem> {
        self.next().into_text()
    }

    fn texts(&mut self) -> Result<Vec<String>, Problem> {
        self.next().into_list()?.into_iter().map(Value::into_text).collect()
    }

    fn flags(&mut self) -> Result<Vec<bool>, Problem> {
        self.values.by_ref().map(Value::into_flag).collect()
    }
}

fn join(call: &mut Arguments<'_>) -> Result<Value, Problem> {
    let delimiter = call.text()?;
    let texts = call.texts()?;
    // Charge for the repeated delimiter before the result is allocated.
    call.budget.spend(delimiter.len().saturating_mul(texts.len()))?;
    Ok(Value::text(texts.join(&delimiter)))
}

fn select(call: &mut Arguments<'_>) -> Result<Value, Problem> {
    let index = call.next().into_number()?;
    let list = call.next().into_list()?;
    let past_end = Problem::new(0, format!("the index is past the end of a list of {}", list.len()));
    list.into_iter().nth(index as usize).ok_or(past_end)
}

fn split(call: &mut Arguments<'_>) -> Result<Value, Problem> {
    let delimiter = call.text()?;
    let text = call.text()?;
    if delimiter.is_empty() {
        return Err(Problem::new(0, "the delimiter is empty"));
    }
    // Each part is charged the fixed cost of a value, which limits their number.
    let parts = text.split(&delimiter).map(|part| call.budget.spend(0).map(|()| Value::text(part)));
    parts.collect::<Result<_, _>>().map(Value::List)
}

/// `Fn::GetAZs`. Returns the zones `a` to `c`, as most AWS Regions have, because a cluster's own can have any names.
fn zones(call: &mut Arguments<'_>) -> Result<Value, Problem> {
    let named = call.text()?;
    let region = if named.is_empty() { call.region } else { &named };
    Ok(Value::List(['a', 'b', 'c'].map(|zone| Value::text(format!("{region}{zone}"))).into()))
}

fn subnets(call: &mut Arguments<'_>) -> Result<Value, Problem> {
    let block: IpNet = call.text()?.parse().map_err(|_| Problem::new(0, "a block such as 10.0.0.0/16 is expected"))?;
    let count = call.next().into_number()?;
    let host_bits = call.next().into_number()?;
    if !(1..=CIDR_BLOCKS_MAX).contains(&count) {
        return Err(Problem::new(0, format!("the count is from 1 to {CIDR_BLOCKS_MAX}")));
    }

    let prefix = u8::try_from(host_bits).ok().and_then(|host_bits| block.max_prefix_len().checked_sub(host_bits));
    let all = prefix.and_then(|prefix| block.subnets(prefix).ok()).into_iter().flatten();
    let blocks: Vec<Value> = all.take(count as usize).map(|subnet| Value::text(subnet.to_string())).collect();
    if blocks.len() < count as usize {
        return Err(Problem::new(0, "the block is too small for these subnets"));
    }
    Ok(Value::List(blocks))
}
