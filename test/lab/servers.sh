#!/bin/bash
# Starts a real server for each protocol that the load balancer can check, in the current network
# namespace, and returns when all have been started. Their files go into the empty directory $1.
#
# The test account is the user "look" with the password "secret word".
set -eu
folder=$1
umask 022
mkdir -p "$folder"/{ftp/pub,empty,mail,ldap,redis,mysql,pgsql,radius}
cd "$folder"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=www.example.org \
    -addext subjectAltName=DNS:www.example.org -keyout key.pem -out cert.pem 2>openssl.log

# --- names ---------------------------------------------------------------------------------------
dnsmasq --conf-file=/dev/null --user=root --pid-file="$folder/dnsmasq.pid" --no-resolv --no-hosts --local=/org/ \
    --host-record=www.example.org,192.0.2.77,2001:db8::77 --host-record=six.example.org,2001:db8::66

# --- files ---------------------------------------------------------------------------------------
echo "all is fine" >ftp/pub/health
cat >vsftpd.conf <<END
listen=YES
background=YES
anonymous_enable=YES
anon_root=$folder/ftp
secure_chroot_dir=$folder/empty
seccomp_sandbox=NO
END
vsftpd "$folder/vsftpd.conf"

# --- mailboxes -----------------------------------------------------------------------------------
echo "look:{PLAIN}secret word" >mail/users
cat >dovecot.conf <<END
protocols = imap pop3
base_dir = $folder/dovecot
state_dir = $folder/dovecot-state
log_path = $folder/dovecot.log
disable_plaintext_auth = no
auth_failure_delay = 0
service anvil {
  unix_listener anvil-auth-penalty {
    mode = 0
  }
}
ssl_cert = <$folder/cert.pem
ssl_key = <$folder/key.pem
mail_location = maildir:$folder/mail/%u
passdb {
  driver = passwd-file
  args = $folder/mail/users
}
userdb {
  driver = static
  args = uid=mail gid=mail home=$folder/mail
}
first_valid_uid = 1
END
chown mail:mail mail
dovecot -c "$folder/dovecot.conf"

# --- directory -----------------------------------------------------------------------------------
cat >slapd.conf <<END
include /etc/ldap/schema/core.schema
pidfile $folder/slapd.pid
TLSCertificateFile $folder/cert.pem
TLSCertificateKeyFile $folder/key.pem
database ldif
suffix dc=example,dc=org
directory $folder/ldap
rootdn cn=look,dc=example,dc=org
rootpw "secret word"
END
slapadd -f slapd.conf <<END
dn: dc=example,dc=org
objectClass: dcObject
objectClass: organization
o: example
dc: example
END
slapd -f "$folder/slapd.conf" -h "ldap:/// ldaps:///"

# --- databases -----------------------------------------------------------------------------------
# Debian's redis-server is another name of this program.
ln -s "$(command -v redis-check-rdb)" redis-server
./redis-server --daemonize yes --dir "$folder/redis" --save "" --protected-mode no --requirepass "secret word" >redis.log

(
    printf '%s;\n' "CREATE DATABASE mysql" "USE mysql"
    cat /usr/share/mysql/mysql_system_tables.sql /usr/share/mysql/mysql_system_tables_data.sql
) | mariadbd --no-defaults --user=root --datadir="$folder/mysql" --bootstrap 2>mysql.log
echo "CREATE USER look IDENTIFIED BY 'secret word';" >mysql.sql
setsid mariadbd --no-defaults --user=root --datadir="$folder/mysql" --socket="$folder/mysql.sock" \
    --init-file="$folder/mysql.sql" </dev/null >>mysql.log 2>&1 &

chown postgres pgsql
postgresql=$(find /usr/lib/postgresql -name initdb | sort -V | tail -n 1)
as_postgres() {
    setpriv --reuid=postgres --regid=postgres --clear-groups "$@"
}
echo "secret word" >pgsql.password
as_postgres "$postgresql" -D "$folder/pgsql" -U look --pwfile="$folder/pgsql.password" --auth=scram-sha-256 \
    --no-sync --locale=C >pgsql.log
echo "host all all all scram-sha-256" >>pgsql/pg_hba.conf
as_postgres setsid "${postgresql%initdb}postgres" -D "$folder/pgsql" -h '*' -k "$folder/pgsql" </dev/null >>pgsql.log 2>&1 &

# --- users and telephones ------------------------------------------------------------------------
cat >radius/radiusd.conf <<END
modules {
  pap {}
}
client all {
  ipaddr = 0.0.0.0/0
  secret = "between us"
}
server default {
  listen {
    type = auth
    ipaddr = *
    port = 1812
  }
  authorize {
    if (User-Name == "look") {
      update control {
        Cleartext-Password := "secret word"
      }
    }
    pap
  }
  authenticate {
    Auth-Type PAP {
      pap
    }
  }
}
END
freeradius -d "$folder/radius" -l "$folder/radius.log"

cat >telephone.xml <<'END'
<?xml version="1.0" encoding="ISO-8859-1" ?>
<scenario name="answers questions">
  <recv request="OPTIONS"/>
  <send><![CDATA[
SIP/2.0 200 OK
[last_Via:]
[last_From:]
[last_To:];tag=[call_number]
[last_Call-ID:]
[last_CSeq:]
Content-Length: 0

]]></send>
</scenario>
END
for transport in u1 t1; do
    setsid sipp -sf telephone.xml -t "$transport" -p 5060 -nostdin </dev/null >"sipp-$transport.log" 2>&1 &
done
