"""Writes C++ that uses each public declaration of some headers, as a plug-in could. It needs libclang."""

from clang.cindex import AccessSpecifier, AvailabilityKind, CursorKind as Kind, Diagnostic, Index, RefQualifierKind, TypeKind

RECORDS = Kind.STRUCT_DECL, Kind.CLASS_DECL
ALIASES = Kind.TYPE_ALIAS_DECL, Kind.TYPEDEF_DECL
TEMPLATES = Kind.CLASS_TEMPLATE, Kind.FUNCTION_TEMPLATE, Kind.TYPE_ALIAS_TEMPLATE_DECL, Kind.CONCEPT_DECL
PRELUDE = """
#include <cstddef>
#include <type_traits>
template <class T> using Is = T;
template <class T> T&& some();
template <class Now, class Then> concept Gives = std::is_void_v<Then> || std::is_same_v<Now, Then> || std::is_convertible_v<Now, Then>;
"""


def is_variant(cursor):
    """It may gain alternatives, as an enum may gain constants."""
    return cursor.kind in ALIASES and cursor.type.get_canonical().spelling.startswith("std::variant<")


def spelled(of):
    alias = (of.get_pointee() if of.kind == TypeKind.LVALUEREFERENCE else of).get_declaration()
    if is_variant(alias):
        return f"Is<{of.get_canonical().spelling.replace(alias.type.get_canonical().spelling, name_of(alias))}>"
    return f"Is<{of.get_canonical().spelling}>"


def name_of(cursor):
    return "" if cursor.kind == Kind.TRANSLATION_UNIT else f"{name_of(cursor.semantic_parent)}::{cursor.spelling}"


def children(cursor, *kinds):
    return [it for it in cursor.get_children() if it.kind in kinds]


def is_hidden(cursor):
    return cursor.access_specifier == AccessSpecifier.PRIVATE or cursor.availability == AvailabilityKind.NOT_AVAILABLE


def argument_lists(function):
    """With and without each default argument."""
    parameters = list(function.get_arguments())
    optional = sum(any(token.spelling == "=" for token in it.get_tokens()) for it in parameters)
    for count in range(len(parameters) - optional, len(parameters) + 1):
        yield ", ".join(f"some<{spelled(it.type)}>()" for it in parameters[:count])


def calls(function, callee):
    """They are not evaluated, as their types may be incomplete in this header."""
    result = spelled(function.result_type)
    return [f"void use() {{ static_assert(Gives<decltype({callee}({it})), {result}>); }}" for it in argument_lists(function)]


def overrides(record):
    """By signature, the return type of each virtual function and whether it is pure."""
    found = {}
    for base in children(record, Kind.CXX_BASE_SPECIFIER):
        found |= overrides(base.type.get_declaration())
    for it in children(record, Kind.CXX_METHOD):
        signature = f"{it.spelling}({', '.join(map(spelled, it.type.argument_types()))}){' const' * it.is_const_method()}"
        if children(it, Kind.CXX_FINAL_ATTR):
            found.pop(signature, None)
        elif it.is_virtual_method():
            found[signature] = spelled(it.result_type), it.is_pure_virtual_method()
    return found


def subclasses(record):
    """One for each function that may be overridden, and one with only those that must be."""
    if children(record, Kind.CXX_FINAL_ATTR) or not (virtual := overrides(record)):
        return
    required = ""
    for signature, (result, is_pure) in virtual.items():
        declaration = f"{result} {signature} noexcept override; "
        required += declaration * is_pure
        yield f"struct Own : {name_of(record)} {{ {declaration}}};"
    yield f"struct Own : {name_of(record)} {{ {required}}}; static_assert(!std::is_abstract_v<Own>);"


def record_uses(record):
    name, fields = name_of(record), children(record, Kind.FIELD_DECL)
    yield f"static_assert(sizeof({name}) > 0);"
    yield from subclasses(record)
    if not children(record, Kind.CONSTRUCTOR) and not overrides(record) and all(it.access_specifier == AccessSpecifier.PUBLIC for it in fields):
        values = ", ".join(f".{it.spelling} = some<{spelled(it.type)}>()" for it in fields)
        if fields and not children(record, Kind.CXX_BASE_SPECIFIER):
            yield f"{name} use() {{ return {{{values}}}; }}"
    for member in record.get_children():
        if not is_hidden(member):
            yield from member_uses(member, record)


def member_uses(member, record):
    name, kind = name_of(record), member.kind
    if kind == Kind.CXX_BASE_SPECIFIER:
        yield f"static_assert(std::is_base_of_v<{spelled(member.type)}, {name}>);"
    elif kind == Kind.CONSTRUCTOR:
        for it in argument_lists(member):
            yield f"void use() {{ new {name}({it}); }}" if children(record, Kind.CXX_FINAL_ATTR) else f"struct Own : {name} {{ Own() : {name}({it}) {{}} }};"
    elif member.access_specifier == AccessSpecifier.PROTECTED or kind in TEMPLATES:
        if kind == Kind.CXX_METHOD:
            yield from (f"struct Own : {name} {{ {it} }};" for it in calls(member, f"{name}::{member.spelling}"))
        elif kind in (Kind.FIELD_DECL, *TEMPLATES) and member.spelling.isidentifier() and not children(record, Kind.CXX_FINAL_ATTR):
            yield f"struct Own : {name} {{ using {name}::{member.spelling}; }};"
    elif kind == Kind.FIELD_DECL:
        yield f"{spelled(member.type)}& use({name}& it) {{ return it.{member.spelling}; }}"
    elif kind in (Kind.CXX_METHOD, Kind.CONVERSION_FUNCTION):
        reference = "&&" if member.type.get_ref_qualifier() == RefQualifierKind.RVALUE else "&"
        owner = f"{name}::" if member.is_static_method() else f"some<{'const ' * member.is_const_method()}{name}{reference}>()."
        yield from calls(member, owner + (member.spelling if kind == Kind.CXX_METHOD else f"operator {spelled(member.result_type)}"))
    elif kind == Kind.FRIEND_DECL:
        for it in children(member, Kind.FUNCTION_DECL):
            yield from calls(it, it.spelling)
    else:
        yield from uses(member)


def uses(cursor):
    if cursor.kind in RECORDS and cursor.is_definition() and cursor.type.get_num_template_arguments() <= 0:
        yield from record_uses(cursor)
    elif cursor.kind == Kind.FUNCTION_DECL:
        yield from calls(cursor, name_of(cursor))
    elif cursor.kind == Kind.ENUM_DECL:
        yield from (f"auto use = {name_of(it)};" for it in children(cursor, Kind.ENUM_CONSTANT_DECL))
    elif cursor.kind == Kind.VAR_DECL:
        is_table = "std::array<" in spelled(cursor.type) or cursor.type.kind == TypeKind.CONSTANTARRAY  # It may grow.
        yield f"const {'auto' if is_table else spelled(cursor.type)}& use = {name_of(cursor)};"
    elif is_variant(cursor):
        variant = cursor.type.get_canonical()
        for it in map(variant.get_template_argument_type, range(variant.get_num_template_arguments())):
            yield f"bool use = std::holds_alternative<{spelled(it)}>(some<{name_of(cursor)}>());"
    elif cursor.kind in ALIASES:
        yield f"static_assert(std::is_same_v<{name_of(cursor)}, {spelled(cursor.underlying_typedef_type)}>);"
    elif cursor.kind in TEMPLATES and cursor.semantic_parent.kind == Kind.NAMESPACE and cursor.spelling.isidentifier():
        yield f"using {name_of(cursor)};"


def declarations(scope):
    for it in scope.get_children():
        if it.kind == Kind.NAMESPACE and name_of(it).startswith("::clew") and "detail" not in it.spelling:
            yield from declarations(it)
        elif scope.kind == Kind.NAMESPACE:
            yield it


def named_types(cursor):
    for it in cursor.get_children():
        if it.kind == Kind.TYPE_REF:
            yield it.referenced
        elif it.kind != Kind.COMPOUND_STMT and not is_hidden(it):
            yield from named_types(it)


def uses_by_header(root, headers, flags):
    """A header also answers for the types that it names and that come from a header which is not among these."""
    source = "".join(f'#include "{root / it}"\n' for it in headers)
    unit = Index.create().parse("all.cpp", flags, [("all.cpp", source)])
    if errors := [str(it) for it in unit.diagnostics if it.severity >= Diagnostic.Error]:
        raise SyntaxError("\n".join(errors))
    found, seen = {str(root / it): [] for it in headers}, set()
    for declaration in declarations(unit.cursor):
        header = declaration.location.file.name
        waiting = [declaration] if header in found else []
        for cursor in waiting:
            found[header] += uses(cursor)
            for it in named_types(cursor):
                file = it.location.file.name if it.location.file else ""
                if file.startswith(str(root)) and file not in found and it.get_usr() not in seen and not is_hidden(it):
                    seen.add(it.get_usr())
                    waiting.append(it)
    return {it: found[str(root / it)] for it in headers}
