# Creates Moult's marker, which applications can only read. The ACL of / lets them delete a znode, unless it has a child.
# The exit code is that of the last command, so the znodes may already exist.
zookeeper-cli "$MOULT_CONFIG/admin.jaas" "$MOULT_SECRETS/ca.pem" -server "$MOULT_ADDRESS:2281" <<END
create /moult
create /moult/keep
setAcl /moult sasl:admin:cdrwa,world:anyone:r
quit
END
