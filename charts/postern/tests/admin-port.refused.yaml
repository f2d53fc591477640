# which is the port of the channel
operator: { adminPort: 15010 }
