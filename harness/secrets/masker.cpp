#include "harness/secrets/masker.h"

#include <algorithm>
#include <cctype>
#include <vector>

#include "harness/io/base64.h"
#include "harness/secrets/redact.h"
#include "harness/secrets/references.h"
#include "harness/util/text.h"

namespace clew {
namespace {

// The length of "Bearer " at the start of `text`.
std::size_t scheme_length(std::string_view text) {
  static const std::set<std::string> schemes{"bearer", "basic",  "token",
                                             "apikey", "digest", "oauth"};
  const std::size_t space = text.find(' ');
  return space != text.npos && schemes.contains(ascii_lower(text.substr(0, space))) ? space + 1 : 0;
}

// A setting or a file under the name of a credential: --client-cert-auth=true.
bool is_setting(std::string_view name, std::string_view text) {
  static const std::set<std::string> settings{"",   "true", "false", "yes",  "no",
                                              "on", "off",  "none",  "null", "simple"};
  static const std::set<std::string> methods{
      "basic", "cert", "gssapi",      "ident",         "kerberos",      "ldap", "md5",  "peer",
      "plain", "sasl", "scram-sha-1", "scram-sha-256", "scram-sha-512", "tls",  "trust"};
  const std::string lower = ascii_lower(name);
  if (lower.ends_with("auth") && methods.contains(ascii_lower(text))) return true;
  const bool names_file = lower.ends_with("key") || lower.ends_with("credentials");
  return settings.contains(ascii_lower(text)) ||
         (names_file && text.find('/') != text.npos &&
          (text.ends_with(".pem") || text.ends_with(".key") || text.ends_with(".json")));
}

struct TextPart {
  std::string_view text{};
  bool placeholder = false;
};

std::vector<TextPart> parts_of_text(std::string_view text, TextSyntax syntax) {
  std::vector<TextPart> parts;
  std::size_t done = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = placeholder_length(text.substr(at), syntax);
    const bool escaped = at > 0 && text[at - 1] == '{' && text.substr(at + length).starts_with('}');
    if (length > 0 && !escaped) {
      if (at > done) parts.push_back({text.substr(done, at - done)});
      parts.push_back({text.substr(at, length), true});
      done = at + length;
    }
    at += std::max<std::size_t>(length, 1);
  }
  if (done < text.size()) parts.push_back({text.substr(done)});
  return parts;
}

}  // namespace

std::string Masker::reference_for(std::string_view name, std::string_view secret) {
  if (const auto it = references_.find(secret); it != references_.end()) return it->second;
  std::string variable = prefix_;
  for (const char c : name.substr(std::min(name.find_first_not_of('-'), name.size()))) {
    const auto byte = static_cast<unsigned char>(c);
    variable += std::isalnum(byte) != 0 ? static_cast<char>(std::toupper(byte)) : '_';
  }
  std::string reference = "{env:" + variable + "}";
  for (int number = 2; context_.find(reference) != std::string::npos; ++number)
    reference = "{env:" + variable + "_" + std::to_string(number) + "}";
  context_ += reference;
  remember_secret(secret);
  return references_[std::string(secret)] = reference;
}

// Text next to a variable is mostly syntax, such as "session=" or "admin:". Only values and long
// words are masked.
std::string Masker::beside_placeholder(std::string_view name, std::string_view literal) {
  constexpr std::size_t shortest_word = 6;
  std::string out;
  while (!literal.empty()) {
    const std::size_t end = std::min(literal.find_first_of(" ;,\r\n"), literal.size());
    const std::string_view word = literal.substr(0, end);
    const std::size_t begin = word.find_first_of("=:") + 1;  // npos + 1 is 0.
    const std::string_view value = word.substr(begin);
    const bool secret =
        begin > 0 ? !value.empty() : value.size() >= shortest_word && value[0] != '/';
    out.append(word.substr(0, begin))
        .append(secret ? reference_for(name, value) : std::string(value));
    out += literal.substr(end, 1);
    literal.remove_prefix(std::min(end + 1, literal.size()));
  }
  return out;
}

std::string Masker::whole(std::string_view name, std::string_view text, TextSyntax syntax) {
  if (is_setting(name, text)) return std::string(text);
  // In a description the scheme stays readable. An option is given again as it was typed.
  std::string out(text.substr(0, syntax == TextSyntax::option ? 0 : scheme_length(text)));
  const std::string_view credential = text.substr(scheme_length(text));
  if (ascii_lower(text).starts_with("basic "))
    if (const auto plain = base64_decode(credential)) remember_secret(*plain);
  const std::vector<TextPart> parts = parts_of_text(credential, syntax);
  if (parts.size() == 1 && !parts.front().placeholder) {
    remember_secret(credential);
    return out + reference_for(name, text.substr(out.size()));
  }
  out = text.substr(0, scheme_length(text));
  for (const TextPart& part : parts) {
    if (part.placeholder && reference_length(part.text) == 0)
      feeding_.emplace(part.text.substr(1, part.text.find_first_of(":}") - 1));
    out += part.placeholder ? std::string(part.text) : beside_placeholder(name, part.text);
  }
  return out;
}

std::string Masker::inside(std::string_view text, TextSyntax syntax, std::string_view previous) {
  std::string out;
  std::size_t done = 0;
  for (const CredentialSpan& span : find_credentials(text, syntax, previous)) {
    out += text.substr(done, span.begin - done);
    out += whole(span.name, text.substr(span.begin, span.end - span.begin), syntax);
    done = span.end;
  }
  return out.append(text.substr(done));
}

std::string Masker::repeated(std::string_view text, TextSyntax syntax) const {
  constexpr std::size_t shortest = 8;  // A shorter one may occur by chance.
  std::string out(text);
  for (const auto& [secret, reference] : references_) {
    if (secret.size() < shortest) continue;
    std::string next;
    for (auto [rest, placeholder] : parts_of_text(out, syntax)) {
      for (std::size_t at = rest.find(secret); !placeholder && at != rest.npos;
           at = rest.find(secret)) {
        next.append(rest.substr(0, at)).append(reference);
        rest.remove_prefix(at + secret.size());
      }
      next += rest;
    }
    out = std::move(next);
  }
  return out;
}

std::string masked_comment(std::string_view comment) {
  std::string out;
  std::size_t done = 0;
  for (const CredentialSpan& span : find_credentials(comment, TextSyntax::comment)) {
    const std::string_view value = comment.substr(span.begin, span.end - span.begin);
    const std::vector<TextPart> parts = parts_of_text(value, TextSyntax::option);
    const auto is_reference = [](const TextPart& part) { return part.placeholder; };
    if (std::any_of(parts.begin(), parts.end(), is_reference)) continue;
    out.append(comment.substr(done, span.begin - done)).append("***");
    done = span.end;
  }
  return redacted(out.append(comment.substr(done)));
}

}  // namespace clew
