// A client program that answers each operation at once and asks no store: what is left of an
// operation's time is clew's own. See docs/reference/client-protocol.md.

#include <cstdio>
#include <cstdlib>
#include <cstring>

int main() {
  std::puts(R"({"clew":1,"verbs":["read","write","cas"]})");
  std::fflush(stdout);
  static char line[65536];
  while (std::fgets(line, sizeof line, stdin) != nullptr) {
    const char* id = std::strstr(line, "\"id\":");
    std::printf(R"({"id":%ld,"type":"ok","value":null})"
                "\n",
                id == nullptr ? 0 : std::atol(id + 5));
    std::fflush(stdout);
  }
}
