// Finds the highest rate at which the first token's p90 stays within the limit.

package main

import "math"

const (
	bisections = 5
	// The most further steps, if all rates in the workload's range have passed or all have failed.
	extensions = 6
	extension  = 1.15
)

// search returns the highest step that passed, with an interpolated rate, and all steps. The rate is 0 if none passed.
func search(run pacer) (best step, steps []step) {
	limit := run.limit.Seconds()
	low, high := run.work.lowest, run.work.highest
	var over step
	for len(steps) < bisections+extensions && run.client.failed.Load() == 0 {
		rate := math.Sqrt(low * high)
		if len(steps) >= bisections {
			if best.Rate > 0 && over.Rate > 0 {
				break
			} else if best.Rate > 0 {
				rate = best.Rate * extension
			} else {
				rate = over.Rate / extension
			}
		}
		seen := run.measure(rate, true)
		steps = append(steps, seen)
		if seen.P90 <= limit {
			low, best = rate, seen
		} else {
			high, over = rate, seen
		}
	}
	// The last two rates are further apart than the 5 % that a goal has to tell.
	if best.Rate > 0 && over.Rate > 0 {
		best.Rate += (over.Rate - best.Rate) * (limit - best.P90) / (over.P90 - best.P90)
	}
	return best, steps
}
