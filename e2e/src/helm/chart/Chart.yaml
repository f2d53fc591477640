apiVersion: v2
name: shop
description: A tenant's routes, policy and certificate. The suite sets all values.
version: 1.0.0
