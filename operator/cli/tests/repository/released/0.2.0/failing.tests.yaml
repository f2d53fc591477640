# A statement that policies.yaml refutes, so that the output has a counterexample.
- {every: {backend: shop/orders}, expect: {protection: login}}
