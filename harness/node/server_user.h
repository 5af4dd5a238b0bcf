#pragma once

#include <string>

namespace clew {

// Covers an existing file in the caller's mount namespace with one that has this text. False sets
// errno. Safe between fork and exec.
bool cover_file(const char* path, const std::string& text);

// Makes a server another user than root, without privileges or an account on the host. A user
// namespace shows it our own id as that user's, so it owns what we own.
class ServerUser {
 public:
  ServerUser(const std::string& name, const std::string& home);

  // Between fork and exec. False sets errno.
  bool become() const;

 private:
  std::string uid_map_, gid_map_, passwd_, group_;
};

}  // namespace clew
