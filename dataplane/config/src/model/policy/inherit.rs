//! The one function by which all settings of all kinds of policies are inherited.

/// The value of a setting, with the policy that decides it.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Inherited<P, T> {
    /// The policy.
    pub policy: P,
    /// Its value.
    pub value: T,
    /// Whether the policy locks the setting against lower levels.
    pub is_enforced: bool,
}

/// Returns the value of one setting; `None` if no policy sets it.
///
/// `levels` go from the highest, such as a Gateway, to the lowest, such as a rule. Each has its policies in order of precedence, and
/// the first that sets the setting speaks for its level. The lowest level decides, unless a higher one enforces its value.
///
/// `setting` returns the value that a policy has, and whether it enforces it.
pub fn inherit<P: Copy, T>(
    levels: impl IntoIterator<Item = impl IntoIterator<Item = P>>,
    setting: impl Fn(P) -> Option<(T, bool)>,
) -> Option<Inherited<P, T>> {
    let mut lowest = None;
    for level in levels {
        let Some((policy, (value, is_enforced))) = level.into_iter().find_map(|it| Some((it, setting(it)?)))
        else {
            continue;
        };
        lowest = Some(Inherited { policy, value, is_enforced });
        if is_enforced {
            break;
        }
    }
    lowest
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decided(levels: &[&[Option<(u8, bool)>]]) -> Option<u8> {
        inherit(levels.iter().copied(), |policy| *policy).map(|it| it.value)
    }

    #[test]
    fn lowest_level_decides_unless_a_higher_one_enforces() {
        assert_eq!(decided(&[&[None], &[]]), None);
        assert_eq!(decided(&[&[Some((1, false))], &[Some((2, false))], &[None]]), Some(2));
        assert_eq!(decided(&[&[Some((1, false))], &[Some((2, true))], &[Some((3, true))]]), Some(2));
    }

    #[test]
    fn first_policy_that_sets_a_setting_speaks_for_its_level() {
        assert_eq!(decided(&[&[None, Some((1, false)), Some((2, true))]]), Some(1));
        assert_eq!(decided(&[&[Some((1, false)), Some((2, true))], &[Some((3, false))]]), Some(3));
    }
}
