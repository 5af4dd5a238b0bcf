#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "harness/secrets/credentials.h"

namespace clew {

// Replaces credentials by references to environment variables: "Bearer abc" becomes
// "Bearer {env:CLEW_SECRET_AUTHORIZATION}". So a masked text can be used again once the variable is
// set, and a mask is never sent in place of a credential. Masking twice changes nothing. What it
// masks is redacted from then on.
class Masker {
 public:
  // Variables start with `prefix`. Those that occur in `context` are taken.
  Masker(std::string_view prefix, std::string context)
      : prefix_(prefix), context_(std::move(context)) {}

  // `text` is the credential that `name` names.
  std::string whole(std::string_view name, std::string_view text, TextSyntax syntax);
  // `text` may contain some; see find_credentials().
  std::string inside(std::string_view text, TextSyntax syntax, std::string_view previous = {});
  // Other occurrences of the credentials that it has masked so far.
  std::string repeated(std::string_view text, TextSyntax syntax) const;

  // The variables of a description that were part of a credential: "token" of "Bearer {token}".
  const std::set<std::string>& feeding() const { return feeding_; }

 private:
  std::string reference_for(std::string_view name, std::string_view secret);
  std::string beside_placeholder(std::string_view name, std::string_view literal);

  std::string prefix_, context_;
  std::map<std::string, std::string, std::less<>> references_{};  // By secret.
  std::set<std::string> feeding_{};
};

// A TOML comment with "***" for its credentials, which nobody will need again.
std::string masked_comment(std::string_view comment);

}  // namespace clew
