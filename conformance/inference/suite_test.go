// Package inference runs the conformance suite of the Gateway API's Inference Extension, unchanged.
package inference

import (
	"testing"

	"sigs.k8s.io/gateway-api-inference-extension/conformance"
)

func TestConformance(t *testing.T) { conformance.RunConformance(t) }
