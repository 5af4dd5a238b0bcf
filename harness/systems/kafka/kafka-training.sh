#!/usr/bin/env bash
# Makes a class archive from one start of a single broker. It halves the time of each later start.
set -euo pipefail
PATH=/usr/local/bin:/usr/bin:$PATH # The JDK that the servers get.
(cd libs && { echo 'Class-Path: ' && printf '  %s\n' *.jar; } >../manifest && echo >>../manifest)
python3 -c 'import zipfile; zipfile.ZipFile("libs/all.jar", "w").write("manifest", "META-INF/MANIFEST.MF")'
read -r broker controller < <(python3 -c '
import socket
print(*(it.getsockname()[1] for it in [socket.create_server(("127.0.0.1", 0)) for _ in "12"]))')
cat >training.properties <<END
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:$controller
listeners=PLAINTEXT://127.0.0.1:$broker,CONTROLLER://127.0.0.1:$controller
controller.listener.names=CONTROLLER
log.dirs=$TMPDIR/training
END
train() { exec timeout --foreground 120 java -XX:TieredStopAtLevel=1 "-XX:DumpLoadedClassList=$1.classes" -cp libs/all.jar "${@:2}" >"$1.log" 2>&1; }
(train format kafka.tools.StorageTool format -t Y2xldy1rYWZrYS10ZXN0cw -c training.properties)
train server kafka.Kafka training.properties &
while kill -0 $! 2>/dev/null && ! grep -qs 'Kafka Server started' server.log; do sleep 0.2; done
kill $! 2>/dev/null || true # A list that is cut short only makes starts slower.
wait || true
# An archive names its jars by path, and this folder is about to move.
ln -sfn "$PWD/libs" "$CLEW_DESTINATION.jars"
awk '!seen[$0]++' format.classes server.classes >all.classes
java -Xmx400m -Xshare:dump -XX:SharedClassListFile=all.classes -XX:SharedArchiveFile=libs/all.jsa -cp "$CLEW_DESTINATION.jars/all.jar" >archive.log
ln -sfn "$CLEW_DESTINATION/libs" "$CLEW_DESTINATION.jars"
