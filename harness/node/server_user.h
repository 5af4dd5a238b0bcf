#pragma once

#include <sys/types.h>

#include <string>

namespace clew {

// Covers an existing file in the caller's mount namespace with one that has this text. False sets
// errno. Safe between fork and exec.
bool cover_file(const char* path, const std::string& text);

// For a new user namespace, in which our own ids are to be these.
class IdMaps {
 public:
  IdMaps(uid_t user, gid_t group);

  // In that namespace. False sets errno. Safe between fork and exec.
  bool write() const;

 private:
  std::string users_, groups_;
};

// Makes a server another user than root, without privileges or an account on the host. A user
// namespace shows it our own id as that user's, so it owns what we own.
class ServerUser {
 public:
  ServerUser(const std::string& name, const std::string& home);

  // Between fork and exec. False sets errno.
  bool become() const;

 private:
  IdMaps maps_;
  std::string passwd_, group_;
};

}  // namespace clew
