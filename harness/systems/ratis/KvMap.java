import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.TreeMap;

/** The replicated data. Values and results are JSON. */
final class KvMap {
  private TreeMap<String, String> map = new TreeMap<>();
  private long revision;

  /** A command is "key\nvalue" or "key\nold\nnew". */
  synchronized String apply(String command) {
    String[] words = command.split("\n");
    boolean done = words.length == 2 || words[1].equals(map.get(words[0]));
    if (done) {
      map.put(words[0], words[words.length - 1]);
      revision++;
    }
    return result("done", done);
  }

  synchronized String get(String key) {
    return result("value", map.get(key));
  }

  synchronized String state() {
    return result("hash", map.toString().hashCode());
  }

  private String result(String name, Object value) {
    return "{\"" + name + "\":" + value + ",\"revision\":" + revision + "}";
  }

  synchronized void save(Path file) throws IOException {
    Path part = file.resolveSibling("part");
    try (var out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(part)))) {
      out.writeLong(revision);
      out.writeInt(map.size());
      for (var entry : map.entrySet()) {
        out.writeUTF(entry.getKey());
        out.writeUTF(entry.getValue());
      }
    }
    sync(part);
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.getParent());
  }

  synchronized void load(Path file) throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
    var loaded = new TreeMap<String, String>();
    long loadedRevision = in.readLong();
    for (int left = in.readInt(); left > 0; left--) loaded.put(in.readUTF(), in.readUTF());
    map = loaded;
    revision = loadedRevision;
  }

  static void sync(Path path) throws IOException {
    try (var channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
