//! Translates the setting `loadBalancing`.

use postern_api::types::{BalancingAlgorithm, LoadBalancingSettings};
use postern_config::{Algorithm, LoadBalancing, RequestAttribute};

use super::values;

/// The most attributes in `hashOn`. Data planes look up each of them in every request.
const MAX_HASHED_ATTRIBUTES: usize = 16;

/// Translates `loadBalancing`. An error names the invalid field and the fix.
pub(super) fn translate(wanted: &LoadBalancingSettings) -> Result<LoadBalancing, String> {
    let slow_start = values::duration("loadBalancing.slowStart", wanted.slow_start.as_deref())?;
    let slow_start = slow_start.filter(|time| !time.is_zero());
    let algorithm = match wanted.algorithm {
        Some(BalancingAlgorithm::ConsistentHash) if slow_start.is_some() => {
            return Err(
                "`loadBalancing.slowStart` cannot be set with the algorithm ConsistentHash: remove it".into(),
            );
        }
        Some(BalancingAlgorithm::ConsistentHash) => Algorithm::ConsistentHash(attributes(&wanted.hash_on)?),
        _ if !wanted.hash_on.is_empty() => {
            return Err(
                "`loadBalancing.hashOn` is set without the algorithm ConsistentHash: set that algorithm, or remove `hashOn`"
                    .into(),
            );
        }
        Some(BalancingAlgorithm::Prefix) => Algorithm::Prefix,
        Some(BalancingAlgorithm::RoundRobin) => Algorithm::RoundRobin,
        Some(BalancingAlgorithm::LeastRequest) | None => Algorithm::LeastRequest,
    };
    let subset_size = wanted.subset_size.filter(|size| *size > 1);
    if subset_size.is_some() && !matches!(algorithm, Algorithm::ConsistentHash(_)) {
        return Err("`loadBalancing.subsetSize` needs the algorithm ConsistentHash: remove it".into());
    }
    Ok(LoadBalancing { algorithm, slow_start, subset_size })
}

fn attributes(names: &[String]) -> Result<Vec<RequestAttribute>, String> {
    if names.is_empty() {
        return Err("the algorithm ConsistentHash needs `loadBalancing.hashOn`: add an attribute such as client.address".into());
    }
    if names.len() > MAX_HASHED_ATTRIBUTES {
        let count = names.len();
        return Err(format!(
            "`loadBalancing.hashOn` has {count} attributes: use at most {MAX_HASHED_ATTRIBUTES}"
        ));
    }
    let parse = |name: &String| {
        let attribute = name.parse::<RequestAttribute>().map_err(|why| why.to_string())?;
        attribute.check_name().map(|()| attribute).map_err(|why| why.to_string())
    };
    names.iter().map(|name| parse(name).map_err(|why| format!("in `loadBalancing.hashOn`, {why}"))).collect()
}
