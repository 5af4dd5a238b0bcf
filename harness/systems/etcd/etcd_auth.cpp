#include "harness/systems/etcd/etcd_auth.h"

#include "harness/systems/access.h"
#include "harness/systems/client_connection.h"

namespace clew {

EtcdAuth::EtcdAuth(const Cluster& cluster, const Node& node) : access_(access_to(cluster, node)) {}

std::optional<std::string> EtcdAuth::token(const Login& login, Deadline deadline,
                                           std::string& why) const {
  if (access_ == nullptr) return "";
  if (access_->credentials.user.empty()) return access_->credentials.token;
  const std::unique_lock lock(access_->login_mutex, deadline);
  why = "timed out";
  if (lock && access_->login_token.empty()) access_->login_token = login(access_->credentials, why);
  if (lock && !access_->login_token.empty()) return access_->login_token;
  why = "login: " + why;
  return std::nullopt;
}

void EtcdAuth::note_error(const std::string& token, const std::string& error) const {
  if (token.empty() || (error.find("invalid auth token") == std::string::npos &&
                        error.find("revision of auth store is old") == std::string::npos))
    return;
  // If the lock is taken, a login is under way or the next rejected request comes here again.
  const std::unique_lock lock(access_->login_mutex, std::try_to_lock);
  if (lock && access_->login_token == token) access_->login_token.clear();
}

}  // namespace clew
