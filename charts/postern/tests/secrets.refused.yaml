# set rbac.secrets to named
rbac: { secretNames: [cafe/web] }
